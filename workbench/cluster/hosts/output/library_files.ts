/**
 * Recognizes the files of `lib/`, and of a user's copy of it, by their paths.
 *
 * @module
 */

/** The folders of `lib/`. A test checks that they cover all of its files. */
const FOLDERS = ["blocks", "node", "process", "protocol", "rpc"];

/**
 * The modules that were directly in `lib/` in the releases up to abb4aac6. This
 * list is final. Any other file in a folder named `lib` is the user's own.
 */
const FLAT_MODULES = `
  basics calls client_requests command_line console core disk drop_log
  error_reports errors external_server file_disk file_lock held_requests json kv
  late_replies legacy lines maelstrom messages node node_disk outbox parts
  pending_calls plain_copy retry rpc runtime shapes silent_services stdio tasks
  workloads
`.trim().split(/\s+/);

const MODULES = [...FOLDERS.map((name) => `${name}/\\w+`), ...FLAT_MODULES];
const LIBRARY_FILE = new RegExp(`/lib/(?:${MODULES.join("|")})\\.ts$`);

export const isLibraryFile = (path: string): boolean => LIBRARY_FILE.test(path);
