# shellcheck shell=bash
# Functions that run the steps of .ci/run and summarize their results.

# A temporary folder for the whole run.
work=$(mktemp -d)
touch "$work"/{counts,failures,slowest,times}
# The process groups that run steps in the background.
lanes=()

clean_up() {
  for lane in ${lanes[@]+"${lanes[@]}"}; do kill -- "-$lane" 2>/dev/null; done
  rm -rf "$work"
}
trap clean_up EXIT

# Prints the seconds for which the machine's cores have been idle, on Linux.
idle_seconds() {
  if [ -e /proc/uptime ]; then awk '{ printf "%d\n", $2 }' /proc/uptime; else echo 0; fi
}
idle_at_start=$(idle_seconds)

# Usage: count_in LINE WORD_PATTERN
count_in() {
  if [[ $1 =~ ([0-9]+)\ ($2) ]]; then echo "${BASH_REMATCH[1]}"; else echo 0; fi
}

# Runs a step and adds up the counts in its summary line, such as
# "12 passed, 0 failed". A step that reports no failed test counts as one
# failure if it exits with an error or skips a test.
step() {
  echo "== $*"
  local log idle TIMEFORMAT='%R %U %S'
  log=$(mktemp "$work/log.XXXXXX")
  idle=$(idle_seconds)
  { time "$@" 2>&1 </dev/null; } 2>"$log.time" | tee "$log"
  local status=${PIPESTATUS[0]} line now_failed now_skipped
  tail -n 1 "$log.time" |
    awk -v name="$*" -v idle=$(($(idle_seconds) - idle)) \
      '{ printf "%5.0f s wall %5.0f s CPU %5d s idle  %s\n", $1, $2 + $3, idle, name }' |
    tee -a "$work/times"
  line=$(grep -aE '[0-9]+ passed.* [0-9]+ failed' "$log" | tail -n 1)
  now_failed=$(count_in "$line" failed)
  now_skipped=$(count_in "$line" 'ignored|skipped')
  if ((now_failed == 0 && (status != 0 || now_skipped > 0))); then
    now_failed=1
  fi
  echo "$(count_in "$line" passed) $now_failed $now_skipped" >>"$work/counts"
  if ((now_failed == 0)); then return 0; fi
  {
    echo "== failed: $* (exit code $status)"
    # Omit only passed tests, progress and stack frames, so no failure is lost.
    grep -avE ' \.\.\. ok \(|^[0-9]+ s: [0-9]+ tests and steps|^    at ' "$log"
    if ((now_skipped > 0)); then echo "No test may be skipped in CI."; fi
  } >>"$work/failures"
  return 1
}

# Usage: in_background COMMAND_LINE...
# Runs steps one after another at a low priority, so that they use the CPU time
# that other steps leave. Linux may share that time among sessions first, so the
# steps get a session of their own, whose priority is lowered too.
in_background() {
  work=$work setsid nice -n 10 bash -c "$(declare -f idle_seconds count_in step)"'
    # Without privileges, this is allowed only ten times per second.
    for _ in 1 2 3; do
      echo 10 2>/dev/null >/proc/self/autogroup && break
      sleep 0.2
    done
    for line; do eval "step $line"; done >"$work/lane.$$"
    exit 0' lane "$@" &
  lanes+=($!)
}

# Waits for the steps in the background, repeats the output of the failed steps,
# prints the times and the totals, and exits.
finish() {
  local lane passed failed skipped
  for lane in ${lanes[@]+"${lanes[@]}"}; do
    wait "$lane" || step sh -c 'echo "Steps in the background were cut short."; exit 1'
    cat "$work/lane.$lane"
  done
  lanes=()
  read -r passed failed skipped < <(
    awk '{ p += $1; f += $2; s += $3 } END { print p + 0, f + 0, s + 0 }' "$work/counts"
  )
  cat "$work/failures"
  echo
  cat "$work/slowest"
  sort -rn "$work/times" | awk -v wall=$SECONDS -v idle=$(($(idle_seconds) - idle_at_start)) '
    { print; cpu += $4 }
    END { printf "%5d s wall %5d s CPU %5d s idle  in total\n", wall, cpu, idle }'
  echo "$passed passed, $failed failed, $skipped skipped"
  exit $((failed > 0 || passed == 0))
}
