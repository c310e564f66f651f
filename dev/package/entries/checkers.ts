export * from "@glomers/checkers";
