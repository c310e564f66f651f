/** The requests that the workload sends to the adapter. */
import { integer, json, message } from "glomers";

export const edit = message("edit", { value: integer }, {});
export const read = message("read", {}, { value: json });
