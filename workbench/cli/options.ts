// Transitional: import these functions from their commands' modules.
export { parseTestOptions } from "./commands/test.ts";
export { parseSimulateOptions } from "./commands/simulate/options.ts";
