export * from "../../../lib/maelstrom.ts";
