/**
 * The files in `data/`, and the comparison of a case's data with them.
 *
 * A file has a line `# NAME` for each case, followed by a line `SECTION JSON`
 * for each section. A bulky list or object is stored as
 * `"sha256:HASH FIELD,..."`. The hash covers only the listed fields, so a new
 * field does not change it.
 *
 * @module
 */
import { createHash } from "node:crypto";

export type Json = null | boolean | number | string | Json[] | JsonRecord;

interface JsonRecord {
  [name: string]: Json;
}

/** The data of one case, by section. */
export type Sections = JsonRecord;

/** The length in JSON above which a section's lists are hashed. */
const MAX_LENGTH = 200;
/** The sections that stay readable at any length. */
const UNHASHED_SECTIONS = ["counts", "json"];
const HASH_PREFIX = "sha256:";
const HASH_LENGTH = 10;

/** The names that code gives to fields, as opposed to keys that are data. */
const FIELD_NAME = /^[a-z][\w?-]*$/i;

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function groupOf(caseName: string): string {
  return caseName.split("/")[0];
}

export const dataFolder: URL = new URL("data/", import.meta.url);

export function dataFile(group: string): URL {
  return new URL(`${group}.txt`, dataFolder);
}

/** Formats a case for its data file. */
export function formatCase(name: string, sections: Sections): string {
  const lines = Object.entries(sections).map(([section, value]) => {
    const stored = UNHASHED_SECTIONS.includes(section) ? value : freeze(value);
    return `${section} ${JSON.stringify(stored)}\n`;
  });
  return `# ${name}\n${lines.join("")}`;
}

/** Parses a data file into the sections of each case, by its name. */
export function parseCases(text: string): Map<string, Sections> {
  const cases = new Map<string, Sections>();
  for (const block of text.split(/^# /m).slice(1)) {
    const [name, ...lines] = block.trimEnd().split("\n");
    const sections: Sections = {};
    for (const line of lines) {
      const space = line.indexOf(" ");
      sections[line.slice(0, space)] = JSON.parse(line.slice(space));
    }
    cases.set(name, sections);
  }
  return cases;
}

/** Replaces the bulky parts of a value with hashes. */
function freeze(value: Json): Json {
  if (typeof value !== "object" || value === null) return value;
  if (JSON.stringify(value).length <= MAX_LENGTH) return value;
  if (Array.isArray(value) || !Object.keys(value).some(isFieldName)) {
    return hash(value, [...fieldsIn(value)].toSorted());
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, freeze(field)]),
  );
}

function isFieldName(name: string): boolean {
  return FIELD_NAME.test(name);
}

function fieldsIn(value: Json, fields: Set<string> = new Set()): Set<string> {
  if (typeof value !== "object" || value === null) return fields;
  if (!Array.isArray(value)) {
    for (const name of Object.keys(value)) {
      if (!fields.has(name) && isFieldName(name)) fields.add(name);
    }
  }
  for (const child of Object.values(value)) fieldsIn(child, fields);
  return fields;
}

function hash(value: Json, fields: readonly string[]): string {
  const known = new Set(fields);
  const canonical = (part: Json): Json => {
    if (typeof part !== "object" || part === null) return part;
    if (Array.isArray(part)) return part.map(canonical);
    const record: JsonRecord = {};
    for (const name of Object.keys(part).sort()) {
      if (known.has(name) || !isFieldName(name)) {
        record[name] = canonical(part[name]);
      }
    }
    return record;
  };
  const digest = createHash("sha256").update(JSON.stringify(canonical(value)))
    .digest("hex").slice(0, HASH_LENGTH);
  return `${HASH_PREFIX}${digest} ${fields.join(",")}`.trimEnd();
}

/**
 * Reduces a value to the fields and hashes that its frozen form has. The result
 * equals the frozen form unless a field was removed or changed.
 */
export function project(actual: Json, frozen: Json): Json {
  if (typeof frozen === "string" && frozen.startsWith(HASH_PREFIX)) {
    const [, fields] = frozen.split(" ");
    return hash(actual, fields?.split(",") ?? []);
  }
  if (Array.isArray(actual) && Array.isArray(frozen)) {
    return actual.map((element, index) => project(element, frozen[index]));
  }
  if (!isRecord(actual) || !isRecord(frozen)) return actual;
  const kept = Object.entries(actual).filter(([name]) =>
    Object.hasOwn(frozen, name) || !isFieldName(name)
  );
  return Object.fromEntries(
    kept.map(([name, field]) => [name, project(field, frozen[name])]),
  );
}
