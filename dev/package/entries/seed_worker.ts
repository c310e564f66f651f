import { work } from "@glomers/search/worker";

await work();
