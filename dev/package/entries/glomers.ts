import process from "node:process";
import { shell } from "@glomers/flags/shell";

// The quick check reads the arguments too.
process.argv = process.argv.map(shell.restore);
const args = process.argv.slice(2);
try {
  if (args[0] === "check") {
    await import(new URL("./quick_check.js", import.meta.url).href);
  }
  const { main } = await import("@glomers/cli");
  await main(args);
} catch (error) {
  console.error(`glomers cannot start: ${error}\nInstall the package again.`);
  process.exit(2);
}
