/**
 * The environment variables of the tests. They are fixed, so that a CI service,
 * a locale or the caller's settings cannot change a result. Deno's `--env-file`
 * can neither remove nor replace a variable.
 *
 * @module
 */

const FIXED: Readonly<Record<string, string>> = {
  LANG: "C.UTF-8",
  TZ: "UTC",
  TERM: "xterm",
  NO_COLOR: "1",
  PYTHONDONTWRITEBYTECODE: "1",
};

/** The only variables that the tests inherit. */
const INHERITED: readonly RegExp[] = [
  // The settings of the test suite
  /^(TRIES|PROPERTY_SEED|UPGRADE_SEEDS)$/,
  /^(REQUIRE_TOOLS|GLOMERS_NO_BUNDLE)$/,
  // The locations of tools and caches
  /^(PATH|LD_LIBRARY_PATH|HOME|USER|TMPDIR|\w+_HOME|\w+_ROOT)$/,
  /^(DENO|RUSTUP|ASDF|MISE|NIX)_/,
  /^GO(ROOT|PATH|(MOD)?CACHE|TOOLCHAIN)$/,
  // The same on Windows, where names ignore case, and what its programs require
  /^(Path|PATHEXT|ComSpec|SystemRoot|SystemDrive|windir)$/i,
  /^(USERPROFILE|(LOCAL)?APPDATA|TE?MP)$/,
  // Access to package registries
  /PROXY$|^npm_config_(registry|cache)$|^SSL_CERT_|^NODE_EXTRA_CA_CERTS$/i,
];

/** Returns the complete environment of the tests, given that of their caller. */
export function testEnvironment(
  caller: Readonly<Record<string, string>> = Deno.env.toObject(),
): Record<string, string> {
  const inherited = Object.entries(caller)
    .filter(([name]) => INHERITED.some((pattern) => pattern.test(name)));
  return { ...Object.fromEntries(inherited), ...FIXED };
}
