export * from "@glomers/cluster/custom";
