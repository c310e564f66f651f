export * from "@glomers/search/testing";
