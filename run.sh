#!/bin/sh
# Runs the challenges, the workbench, the tests: see `./run.sh help`.
# All that happens here is to find a Deno, or to fetch one into .deno/.
set -eu

version=2.9.6

# The project is where this file is, not where links to it are.
file=$0
while [ -L "$file" ]; do
  link=$(readlink -- "$file")
  case $link in
  /*) file=$link ;;
  *) file=$(dirname -- "$file")/$link ;;
  esac
done
root=$(CDPATH='' cd -- "$(dirname -- "$file")" && pwd -P)

# Whether the deno on PATH is at least 2.9, which the lock file is made for.
has_deno() {
  set -- "$(deno --version 2>/dev/null | sed -n '1s/^deno \([0-9]*\)\.\([0-9]*\)\..*/\1 \2/p')"
  # shellcheck disable=SC2086 -- two words
  set -- $1
  [ $# -eq 2 ] && { [ "$1" -gt 2 ] || { [ "$1" -eq 2 ] && [ "$2" -ge 9 ]; }; }
}

# From npm if there is one, which works wherever npm works; the package's own
# install script is not needed. Only the binary is kept.
install_deno() {
  # musl's ldd names itself on stderr, and fails.
  case $(ldd --version 2>&1) in
  *musl*)
    echo "Deno can't be fetched for this machine: its C library is musl, and" \
      "Deno's downloads want glibc. Install Deno 2.9 or later (on Alpine:" \
      "apk add deno), or take a system with glibc, such as Debian." >&2
    exit 1
    ;;
  esac
  work=$root/.deno/install.$$
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT TERM HUP
  mkdir -p "$work" "$root/.deno/bin"
  if command -v npm >/dev/null; then
    echo "Fetching Deno $version with npm, once, into .deno/ ..." >&2
    # npm reads the machine's own settings only without --prefix.
    (
      cd "$work"
      echo '{}' >package.json
      npm install --cache "$work/cache" --no-save --no-audit --no-fund \
        --ignore-scripts --no-update-notifier --loglevel=error "deno@$version" >/dev/null
    )
    # npm leaves out what is not made for this machine.
    set -- "$work"/node_modules/@deno/*/deno
    [ -e "$1" ] || {
      echo "npm has no Deno for this machine: install Deno 2.9 or later." >&2
      exit 1
    }
    mv "$1" "$root/.deno/bin/deno"
  elif command -v curl >/dev/null; then
    echo "Fetching Deno $version, once, into .deno/ ..." >&2
    # With CI set it neither asks nor touches the shell's settings.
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

# What Deno downloads and compiles stays in the project, also without a HOME;
# certificates that the machine trusts are good enough for Deno.
export DENO_DIR="${DENO_DIR:-$root/.deno/cache}"
export DENO_TLS_CA_STORE="${DENO_TLS_CA_STORE:-mozilla,system}"
export DENO_NO_UPDATE_CHECK=1
# Deno would also colour what goes to a file.
[ -t 1 ] || export NO_COLOR=1

# The scripts' shebangs look for deno on PATH, so ours has to be there.
if ! has_deno; then
  PATH=$root/.deno/bin:$PATH
  export PATH
  has_deno || install_deno
  has_deno || {
    echo "The Deno in .deno/bin does not start: delete .deno/ and retry." >&2
    exit 1
  }
fi

# Judging a node needs four small packages. What draws pages is fetched when the
# first page is drawn.
judge=$root/workbench/judge.json

# By these words commands say how they are called again.
export RUN_SH="$0"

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
  exec deno run --quiet --frozen --allow-all --config "$judge" \
    "$root/workbench/cli/run_challenges.ts" "$@"
  ;;
esac
