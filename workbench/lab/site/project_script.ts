/**
 * Builds the script that the page loads when the learner downloads a project.
 *
 * @module
 */
import { bundle } from "@glomers/bundles";
import { projectTemplate } from "@glomers/bundles/project-template";

/**
 * Returns the archive module, with the project's template as its default
 * export. The template is in a script because the page may not fetch data.
 */
export function projectScript(): string {
  const template = Object.fromEntries(projectTemplate("typescript"));
  return `${bundle("archive")}\nexport default ${JSON.stringify(template)};\n`;
}
