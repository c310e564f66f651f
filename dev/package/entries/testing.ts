export * from "@glomers/cluster/testing";
