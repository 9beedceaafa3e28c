#!/usr/bin/env bash
# compare-sql.sh - SQL on Halcyon, in each shard layout, and on PostgreSQL 15 with a synchronous standby, one after the
# other in one run. pgbench sends the statements of STEP.sql, prepared; `tpcb` is pgbench's own, and `tpcc` is
# `halcyon bench tpcc` under SERIALIZABLE. It also reports each fresh cluster's first minute, and its memory.
#
#   tools/bench/compare-sql.sh
#   STEPS="increment serial" SHARDS=3 SYSTEMS=halcyon tools/bench/compare-sql.sh
#   SUITE=application tools/bench/compare-sql.sh      what ORMs send, from tools/bench/sql/application
#
# Environment, with times in seconds:
#   STEPS, SYSTEMS ("halcyon postgres"), CLIENTS (32)
#   SHARDS ("default 3 3-spread"): default passes no --shards, and N-spread has N shards and spread tables
#   COMPILE (180): mixed load on the fresh cluster, for the JVMs' compilers; its first minute is reported
#   WARM_UP (30; at most 3 for PostgreSQL) and DURATION (10) of each step, SCALE of tpcb (10)
#   TPCC_WARM_UP (30; at most 3 for PostgreSQL), TPCC_DURATION (30), TPCC_OPTIONS ("--warehouses 2 --terminals 8")
#   STEP_LIMIT (600): after it a load or step counts as failed; HALCYON (./halcyon), BENCH_WORK
#
# A step that fails is reported as FAILED, the others go on, and the exit code is 1. Needs Linux, psql and pgbench.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin sql
results=$work/results.txt
step_limit=${STEP_LIMIT:-600}
compile=${COMPILE:-180}
case ${SUITE:-} in
  "") steps="point index keyset update insert transfer tpcb tpcc" ;;
  application) steps="serial comment queue page keyset max subquery or" ;;
  *) usage_error "SUITE is empty or application, not $SUITE" ;;
esac
steps=${STEPS:-$steps}
layouts=${SHARDS:-default 3 3-spread}

declare -A scripts=() schemas=()
mix=()
for step in $steps; do
  case $step in tpcb | tpcc) continue ;; esac
  directory=$basic_sql
  [ -f "$directory/$step.sql" ] || directory=$bench/sql/application
  [ -f "$directory/$step.sql" ] || usage_error "STEPS names $step, but there is no $step.sql"
  scripts[$step]=$directory/$step.sql
  schemas[$directory/schema.sql]=1
  mix+=(-f "$directory/$step.sql")
done

record() { # name value [failed-transactions]
  echo "$target $*" >>"$results"
  echo "[$SECONDS s] $target $*" >&2
}

pgbench_rate() { # seconds pgbench-arguments
  run_pgbench "$@" -M prepared -c "${CLIENTS:-32}" --max-tries 100 | cut -d' ' -f1,2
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

tpcb_load_rate() { # prints accounts a second
  local start=$EPOCHREALTIME
  limited pgbench "$url" -q -i -s "${SCALE:-10}" >&2 &&
    awk -v rows=$((${SCALE:-10} * 100000)) -v start="$start" -v end="$EPOCHREALTIME" 'BEGIN { print rows / (end - start), 0 }'
}

step_rate() {
  case $1 in
    tpcb) measure tpcb-load tpcb_load_rate && warm_rate -b tpcb-like ;;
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

resident_gib() { process_usage "$1" | cut -d' ' -f3; }

measure_cluster() { # layout
  local step pids shards=() placement=${PLACEMENT:-}
  target=$1
  [ "$1" = default ] || shards=(--shards "${1%-spread}")
  [[ $1 != *-spread ]] || placement=spread
  PLACEMENT=$placement start_cluster "${shards[@]}" || { record start FAILED; return; }
  pids=$(cluster_pids)
  load
  if [ "$compile" -gt 0 ] && [ "${#mix[@]}" -gt 0 ]; then
    measure fresh pgbench_rate "$((compile < 60 ? compile : 60))" -P 10 "${mix[@]}"
    [ "$compile" -le 60 ] || pgbench_rate "$((compile - 60))" -P 30 "${mix[@]}" >/dev/null || record compile FAILED
  fi
  for step in $steps; do
    measure "$step" step_rate "$step"
    measure "memory:$step" resident_gib "$pids"
  done
}

measure_halcyon() {
  local layout
  for layout in $layouts; do
    measure_cluster "$layout"
    stop_cluster
    mkdir -p "$work/logs-$layout"
    find "$data" -maxdepth 2 -name '*.log' -exec cp --backup=numbered -t "$work/logs-$layout" {} +
    rm -rf "$data"
  done
}

measure_postgres() {
  local step
  target=postgres
  start_peer postgres
  load
  [ "${#mix[@]}" = 0 ] || measure fresh pgbench_rate "${DURATION:-10}" "${mix[@]}"
  for step in $steps; do measure "$step" step_rate "$step"; done
}

report() {
  local layout titles=(step PostgreSQL/s)
  for layout in $layouts; do
    case $layout in
      default) titles+=("default layout/s") ;;
      *-spread) titles+=("${layout%-spread} shards, spread/s") ;;
      *) titles+=("$layout shards/s") ;;
    esac
    titles+=(ratio GiB)
  done
  awk -v layouts="$layouts" -v compile="$compile" '
    function shown(value, format) { return value == "" || value == "FAILED" ? value : sprintf(format, value) }
    { value[$1, $2] = $3 }
    $2 !~ /^memory:/ { if (!($2 in failed)) order[++rows] = $2; failed[$2] += $4 }
    END {
      title["fresh"] = "mix, first " (compile < 60 ? compile : 60) " s"; title["tpcc"] = "tpcc, new orders"
      title["tpcb-load"] = "pgbench -i, accounts"
      columns = split(layouts, layout)
      for (r = 1; r <= rows; r++) {
        step = order[r]; theirs = value["postgres", step]
        printf "%s\t%s", (step in title ? title[step] : step), shown(theirs, "%.0f")
        for (c = 1; c <= columns; c++) {
          ours = value[layout[c], step]
          printf "\t%s\t%s\t%s", shown(ours, "%.0f"), (ours * theirs > 0 ? sprintf("%.2f", ours / theirs) : ""),
            shown(value[layout[c], "memory:" step], "%.2f")
        }
        print "\t" failed[step]
      }
    }' "$results" | table "${titles[@]}" failed
  printf '\nGiB: resident memory of the three nodes and the router after the step.\n'
}

: >"$results"
trap '[ ! -s "$results" ] || report; stop_all' EXIT
for_each_system "halcyon postgres"
! grep -q FAILED "$results"
