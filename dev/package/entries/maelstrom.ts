export * from "@glomers/maelstrom";
