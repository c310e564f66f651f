/**
 * The commands `lab` and `serve`, with the project that holds the lab's work.
 *
 * @module
 */
import { labCommands } from "@glomers/lab";
import { findLabProject } from "../project/lab_project.ts";

export const { lab, serve } = labCommands(findLabProject);
