/**
 * The button that downloads all answers and the progress as a project.
 *
 * @module
 */
import { useState } from "preact/hooks";
import { messageOf } from "@glomers/maelstrom/basics";
import { allStages, exercises } from "@glomers/exercises";
import { type archive, type ArchiveFiles } from "../../run/project/archive.ts";
import { asExecutable } from "../../run/project/executable.ts";
import { save } from "../download.ts";
import { type SavedWork } from "./saved_work.ts";

const FOLDER = "my-glomers";

/** The exports of the script that `site/project_script.ts` builds. */
interface ProjectScript {
  readonly archive: typeof archive;
  readonly default: ArchiveFiles;
}

/** The number of times that the script could not be loaded. */
let failures = 0;

export function DownloadProject({ work }: { readonly work: SavedWork }) {
  const [problem, setProblem] = useState<string>();
  const download = async () => {
    setProblem(undefined);
    try {
      const { archive, default: template } = await loadScript();
      const files = {
        ...template,
        ...answerFiles(work),
        "glomers.json": formatProgress(work),
      };
      save(`${FOLDER}.zip`, archive(FOLDER, files));
    } catch (error) {
      setProblem(messageOf(error));
    }
  };
  return (
    <>
      <button type="button" class="link" onClick={download}>
        Download all answers as a project
      </button>
      {problem !== undefined && (
        <span class="error-message" role="alert">
          Cannot create the project. Check that the lab's server is reachable,
          and try again. ({problem})
        </span>
      )}
    </>
  );
}

async function loadScript(): Promise<ProjectScript> {
  // A browser remembers a failed import, so a retry needs another URL.
  const url = new URL(`project.js?retry=${failures}`, document.baseURI);
  try {
    return await import(url.href);
  } catch (error) {
    failures++;
    throw error;
  }
}

/** Returns the programs that the learner has edited. */
function answerFiles(work: SavedWork): ArchiveFiles {
  const files: Record<string, string> = {};
  for (const exercise of exercises) {
    const file = `${exercise.id}.ts`;
    const code = work.code(exercise);
    if (code !== undefined) files[file] = asExecutable(file, code);
  }
  return files;
}

/** Returns the project file, from which the commands read the progress. */
function formatProgress(work: SavedWork): string {
  const stages = Object.fromEntries(allStages.map(({ stage }) => [stage.id, {
    passed: work.levelOf(stage) === "strict",
    passedFlyIo: work.levelOf(stage) === "fly.io",
    hints: work.openedHints(stage),
  }]));
  const file = {
    language: "typescript",
    current: work.nextStage()?.id,
    stages,
  };
  return `${JSON.stringify(file, null, 2)}\n`;
}
