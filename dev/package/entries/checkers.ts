export * from "../../../checkers/mod.ts";
