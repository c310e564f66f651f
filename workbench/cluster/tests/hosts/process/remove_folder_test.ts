import assert from "node:assert/strict";
import { removeFolder } from "../../../hosts/process/remove_folder.ts";

/** Returns a removal that fails with each of the codes in turn, and takes them. */
const failingWith = (codes: string[]) => (): void => {
  const code = codes.shift();
  if (code !== undefined) throw Object.assign(new Error(code), { code });
};

Deno.test("remove folder: a folder in use is tried again, but not forever", () => {
  const codes = ["EBUSY", "EPERM"];
  removeFolder("folder", 1000, failingWith(codes));
  assert.deepEqual(codes, []);
  assert.throws(
    () => removeFolder("folder", 20, failingWith(Array(9).fill("EBUSY"))),
    /EBUSY/,
  );
});

Deno.test("remove folder: any other error is thrown at once", () => {
  assert.throws(
    () => removeFolder("folder", 1000, failingWith(["EROFS"])),
    /EROFS/,
  );
});
