import process from "node:process";

const [first, second] = process.argv.slice(2);
if ((first === "workbench" ? second : first) === "check") {
  await import(new URL("./quick_check.js", import.meta.url).href);
}
await import("../run_command.ts");
