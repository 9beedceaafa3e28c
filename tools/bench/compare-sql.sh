#!/usr/bin/env bash
# compare-sql.sh - SQL on Halcyon, in each shard layout, and on PostgreSQL 15 with a synchronous standby, one after the
# other in one run. pgbench sends the prepared statements of bench/sql; `tpcb` is pgbench's own, and `tpcc` is
# `halcyon bench tpcc` under SERIALIZABLE. It also reports each fresh cluster's first minute, and its memory.
#
#   bench/compare-sql.sh
#   STEPS="increment serial" SHARDS=3 SYSTEMS=halcyon bench/compare-sql.sh
#   SUITE=application bench/compare-sql.sh      what ORMs send, from bench/sql/application
#
# Environment, with times in seconds:
#   STEPS, SYSTEMS ("halcyon postgres"), SHARDS ("default 3"; default passes no --shards), CLIENTS (32)
#   COMPILE (180): mixed load on the fresh cluster, for the JVMs' compilers; its first minute is reported
#   WARM_UP (30; at most 3 for PostgreSQL) and DURATION (10) of each step, SCALE of tpcb (10)
#   TPCC_WARM_UP (30; at most 3 for PostgreSQL), TPCC_DURATION (30), TPCC_OPTIONS ("--warehouses 2 --terminals 8")
#   STEP_LIMIT (600): after it a load or step counts as failed; HALCYON (./halcyon), BENCH_WORK
#
# A step that fails is reported as FAILED, the others go on, and the exit code is 1. Needs Linux, psql and pgbench.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
halcyon=${HALCYON:-$here/../../halcyon}
work=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}
export BENCH_WORK=$work
data=$work/sql-cluster
results=$work/sql.txt
case ${SUITE:-} in
  "") steps="point index keyset update insert transfer tpcb tpcc" ;;
  application) steps="serial comment queue page keyset max subquery or" ;;
  *) echo "SUITE is empty or application, not $SUITE" >&2; exit 2 ;;
esac
steps=${STEPS:-$steps}
layouts=${SHARDS:-default 3}
systems=${SYSTEMS:-halcyon postgres}
for system in $systems; do
  [[ $system =~ ^(halcyon|postgres)$ ]] || { echo "SYSTEMS has halcyon and postgres, not $system" >&2; exit 2; }
done

declare -A scripts=() schemas=()
mix=()
for step in $steps; do
  case $step in tpcb | tpcc) continue ;; esac
  directory=$here/sql
  [ -f "$directory/$step.sql" ] || directory=$here/sql/application
  [ -f "$directory/$step.sql" ] || { echo "STEPS names $step, but bench/sql has no $step.sql" >&2; exit 2; }
  scripts[$step]=$directory/$step.sql
  schemas[$directory/schema.sql]=1
  mix+=(-f "$directory/$step.sql")
done

limited() { timeout --foreground "${STEP_LIMIT:-600}" "$@"; }

record() { # name value [failed-transactions]
  echo "$target $*" >>"$results"
  echo "[$SECONDS s] $target $*" >&2
}

pgbench_rate() { # seconds pgbench-arguments; prints transactions a second and how many failed
  limited pgbench "$url" -n -M prepared -c "${CLIENTS:-32}" --max-tries 100 -T "$@" |
    awk '/^number of failed/ { failed = $5 } /^tps/ { print $3, failed }'
}

warm_up_seconds() { if [ "$target" = postgres ] && [ "$1" -gt 3 ]; then echo 3; else echo "$1"; fi; }

warm_rate() { # pgbench-arguments
  local seconds
  seconds=$(warm_up_seconds "${WARM_UP:-30}")
  { [ "$seconds" = 0 ] || pgbench_rate "$seconds" "$@" >/dev/null; } && pgbench_rate "${DURATION:-10}" "$@"
}

tpcc_rate() { # prints new orders a second, if the consistency conditions hold
  local options log=$work/tpcc-$target.txt
  read -ra options <<<"${TPCC_OPTIONS:---warehouses 2 --terminals 8}"
  limited "$halcyon" bench tpcc --url "jdbc:$url" "${options[@]}" \
    --warm-up "$(warm_up_seconds "${TPCC_WARM_UP:-30}")" --duration "${TPCC_DURATION:-30}" | tee "$log" >&2 &&
    awk '/new orders per minute/ { print $1 / 60, 0 }' "$log"
}

step_rate() {
  case $1 in
    tpcb) limited pgbench "$url" -q -i -s "${SCALE:-10}" >&2 && warm_rate -b tpcb-like ;;
    tpcc) tpcc_rate ;;
    *) warm_rate -f "${scripts[$1]}" ;;
  esac
}

measure() { # name command
  local result
  result=$("${@:2}") && [ -n "$result" ] || result=FAILED
  record "$1" "$result"
}

load() {
  local schema
  for schema in "${!schemas[@]}"; do
    limited psql "$url" -Xq -v ON_ERROR_STOP=1 -f "$schema" || record load FAILED
  done
}

cluster_field() { # prints a field of each process that has it
  "$halcyon" cluster status --data "$data" -o json | sed -n "s/.*\"$1\": *\"\{0,1\}\([0-9][0-9.:]*\).*/\1/p"
}

resident_gib() { # pids
  printf '/proc/%s/status\n' "$@" | xargs awk '/^VmRSS/ { kib += $2 } END { print kib / 2 ^ 20 }'
}

measure_cluster() { # layout
  local step pids shards=() compile=${COMPILE:-180}
  target=$1
  [ "$1" = default ] || shards=(--shards "$1")
  rm -rf "$data"
  "$halcyon" cluster start "${shards[@]}" --data "$data" >&2 || { record start FAILED; return; }
  url="postgresql://$(cluster_field postgres)/halcyon?user=halcyon" || { record start FAILED; return; }
  mapfile -t pids < <(cluster_field pid)
  load
  if [ "$compile" -gt 0 ] && [ "${#mix[@]}" -gt 0 ]; then
    measure fresh pgbench_rate "$((compile < 60 ? compile : 60))" -P 10 "${mix[@]}"
    [ "$compile" -le 60 ] || pgbench_rate "$((compile - 60))" -P 30 "${mix[@]}" >/dev/null || record compile FAILED
  fi
  for step in $steps; do
    measure "$step" step_rate "$step"
    measure "memory:$step" resident_gib "${pids[@]}"
  done
}

measure_halcyon() {
  local layout
  for layout in $layouts; do
    measure_cluster "$layout"
    stop_all
  done
}

measure_postgres() {
  local step
  target=postgres
  "$here/peers/postgres.sh" start >&2
  url=$("$here/peers/postgres.sh" url)
  url=${url#jdbc:}
  load
  [ "${#mix[@]}" = 0 ] || measure fresh pgbench_rate "${DURATION:-10}" "${mix[@]}"
  for step in $steps; do measure "$step" step_rate "$step"; done
  stop_all
}

stop_all() {
  "$here/peers/postgres.sh" stop
  [ ! -d "$data" ] || { "$halcyon" cluster stop --data "$data" >&2 && keep_logs; }
}

keep_logs() {
  mkdir -p "$work/sql-logs-$target"
  find "$data" -maxdepth 2 -name '*.log' -exec cp --backup=numbered -t "$work/sql-logs-$target" {} +
  rm -rf "$data"
}

report() {
  awk -v layouts="$layouts" -v compile="${COMPILE:-180}" '
    function shown(value, format) { return value == "" || value == "FAILED" ? value : sprintf(format, value) }
    { value[$1, $2] = $3 }
    $2 !~ /^memory:/ { if (!($2 in failed)) order[++rows] = $2; failed[$2] += $4 }
    END {
      title["fresh"] = "mix, first " (compile < 60 ? compile : 60) " s"; title["tpcc"] = "tpcc, new orders"
      columns = split(layouts, layout)
      head = "| step | PostgreSQL/s |"; rule = "|---|--:|"
      for (c = 1; c <= columns; c++) {
        head = head " " layout[c] (layout[c] == "default" ? " layout" : " shards") "/s | ratio | GiB |"
        rule = rule "--:|--:|--:|"
      }
      print head " failed |\n" rule "--:|"
      for (r = 1; r <= rows; r++) {
        step = order[r]; theirs = value["postgres", step]
        printf "| %s | %s |", (step in title ? title[step] : step), shown(theirs, "%.0f")
        for (c = 1; c <= columns; c++) {
          ours = value[layout[c], step]
          printf " %s | %s | %s |", shown(ours, "%.0f"), (ours * theirs > 0 ? sprintf("%.2f", ours / theirs) : ""),
            shown(value[layout[c], "memory:" step], "%.2f")
        }
        print " " failed[step] " |"
      }
      print "\nGiB: resident memory of the three nodes and the router after the step."
    }' "$results"
}

mkdir -p "$work"
target=earlier
stop_all
: >"$results"
trap 'report; stop_all' EXIT
for system in $systems; do "measure_$system"; done
! grep -q FAILED "$results"
