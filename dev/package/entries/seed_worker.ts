import { work } from "../../../workbench/search/seed_worker.ts";

await work();
