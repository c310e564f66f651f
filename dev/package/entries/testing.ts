export * from "../../../workbench/cluster/testing.ts";
