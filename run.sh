#!/bin/sh
# Runs the challenges, the workbench and the tests; see `./run.sh help`.
# This script only finds Deno, or downloads it into .deno/, and then starts it.
set -eu

version=2.9.6

# Follow symbolic links to find the project's folder.
file=$0
while [ -L "$file" ]; do
  link=$(readlink -- "$file")
  case $link in
  /*) file=$link ;;
  *) file=$(dirname -- "$file")/$link ;;
  esac
done
# The shell's own features are used where possible, because starting a program
# takes a noticeable share of a short check.
case $file in
*/*) folder=${file%/*}/ ;;
*) folder=. ;;
esac
root=$(CDPATH='' cd -- "$folder" && pwd -P)

# Checks that the deno on PATH is at least 2.9, which the lock file requires.
has_deno() {
  case $(deno --version 2>/dev/null) in
  "deno "[01].* | "deno 2."[0-8].*) return 1 ;;
  "deno "[0-9]*.[0-9]*.*) return 0 ;;
  *) return 1 ;;
  esac
}

# Downloads the Deno binary. npm is preferred because it also works behind a
# registry mirror. The package's install script is not needed.
install_deno() {
  # musl's ldd prints its name to stderr and exits with an error.
  case $(ldd --version 2>&1) in
  *musl*)
    echo "Cannot download Deno for this machine: its C library is musl, and" \
      "Deno's downloads need glibc. Install Deno 2.9 or later (on Alpine:" \
      "apk add deno), or use a system with glibc, such as Debian." >&2
    exit 1
    ;;
  esac
  work=$root/.deno/install.$$
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT TERM HUP
  mkdir -p "$work" "$root/.deno/bin"
  if command -v npm >/dev/null; then
    echo "Fetching Deno $version with npm, once, into .deno/ ..." >&2
    # Change directory, because npm ignores the global settings with --prefix.
    (
      cd "$work"
      echo '{}' >package.json
      npm install --cache "$work/cache" --no-save --no-audit --no-fund \
        --ignore-scripts --no-update-notifier --loglevel=error "deno@$version" >/dev/null
    )
    # npm installs only the binary for this platform, if there is one.
    set -- "$work"/node_modules/@deno/*/deno
    [ -e "$1" ] || {
      echo "npm has no Deno for this machine: install Deno 2.9 or later." >&2
      exit 1
    }
    mv "$1" "$root/.deno/bin/deno"
  elif command -v curl >/dev/null; then
    echo "Fetching Deno $version, once, into .deno/ ..." >&2
    # With CI set, the installer does not prompt or edit the shell's profile.
    curl -fsSL https://deno.land/install.sh |
      CI=true DENO_INSTALL="$work" sh -s "v$version" >/dev/null
    [ -x "$work/bin/deno" ] || {
      echo "Deno's installer did not succeed: install Deno or npm first." >&2
      exit 1
    }
    mv "$work/bin/deno" "$root/.deno/bin/deno"
  else
    echo "Neither deno, npm nor curl is on PATH: install one of them." >&2
    exit 1
  fi
  rm -rf "$work"
  trap - EXIT INT TERM HUP
}

# Keep Deno's cache in the project, which works even without HOME, and trust
# the system's certificates.
export DENO_DIR="${DENO_DIR:-$root/.deno/cache}"
export DENO_TLS_CA_STORE="${DENO_TLS_CA_STORE:-mozilla,system}"
export DENO_NO_UPDATE_CHECK=1
# Deno would otherwise write color codes to files and pipes.
[ -t 1 ] || export NO_COLOR=1

# The solutions' shebang lines look for deno on PATH, so add ours to it.
if ! has_deno; then
  PATH=$root/.deno/bin:$PATH
  export PATH
  has_deno || install_deno
  has_deno || {
    echo "The Deno in .deno/bin does not start: delete .deno/ and retry." >&2
    exit 1
  }
fi

# This configuration has only the four small packages needed to test a node.
# The packages for reports are downloaded when the first report is written, and
# Deno's bundler when the first history is checked.
judge=$root/workbench/judge.json

# Commands use this path when they print a command line for the user.
export RUN_SH="$0"

# Checks whether the working directory is part of an exercise project.
in_project() {
  folder=$(pwd -P)
  until [ -e "$folder/glomers.json" ]; do
    [ -n "$folder" ] || return 1
    folder=${folder%/*}
  done
}

case ${1-} in
new | task | hint | watch | status | solution) set -- workbench "$@" ;;
esac

case $* in
test)
  cd "$root"
  unset RUN_SH
  exec deno task ok
  ;;
deno | deno\ *)
  shift
  exec deno "$@"
  ;;
workbench | workbench\ * | lab | lab\ *)
  [ "$1" = lab ] || shift
  case ${1-} in
  test | check | merge | clean) config=$judge ;;
  *) config=$root/deno.json ;;
  esac
  # A history of transactions is kept as objects, so the collections that V8
  # runs in a small heap free nothing. Registers and Kafka events are stored
  # compactly and do not need a larger heap. The sizes are in MB, and the user's
  # own flags take precedence.
  case $* in
  check\ *list-append* | check\ *rw-register*)
    heap=--min-semi-space-size=32,--initial-old-space-size=256
    export DENO_V8_FLAGS="${DENO_V8_FLAGS-$heap}"
    ;;
  esac
  exec deno run --quiet --frozen --allow-all --config "$config" \
    "$root/glomers.ts" "$@"
  ;;
soak | soak\ * | mutants | mutants\ * | limits | limits\ * | \
  ladder | ladder\ * | scenarios | scenarios\ * | bench | bench\ *)
  task=$1
  cd "$root"
  export RUN_SH=./run.sh
  shift
  exec deno task --quiet "$task" "$@"
  ;;
compile)
  cd "$root"
  exec deno run --quiet --frozen --allow-all --config "$judge" \
    workbench/cli/commands/compile.ts bin
  ;;
*)
  # In an exercise project, a stage is simulated, which needs all packages.
  config=$judge
  if in_project; then config=$root/deno.json; fi
  exec deno run --quiet --frozen --allow-all --config "$config" \
    "$root/workbench/cli/run_challenges.ts" "$@"
  ;;
esac
