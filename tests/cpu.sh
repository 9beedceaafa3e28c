# shellcheck shell=bash
# Measures CPU time for ./halcyon build and tests/run. The tests report theirs as a multiple of a
# build without earlier classes, which makes it independent of the machine.

BUILD_CPU_FILE=target/build-cpu-seconds

# cpu_seconds_of_children VARIABLE: sets it to the whole seconds of this shell's ended children.
# A subshell, as in $(…), would know only its own.
cpu_seconds_of_children() {
  local report
  report=$(mktemp)
  times >"$report"
  # The second line has user and system time, each as 1m2.345s.
  printf -v "$1" %s "$(awk -F '[ms ]+' 'NR == 2 { printf "%d", 60 * ($1 + $3) + int($2) + int($4) }' "$report")"
  rm "$report"
}

# record_build_cpu ROOT
record_build_cpu() {
  local seconds
  cpu_seconds_of_children seconds
  mkdir -p "$1/target"
  echo "$seconds" >"$1/$BUILD_CPU_FILE"
}
