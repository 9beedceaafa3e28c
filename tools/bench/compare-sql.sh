#!/usr/bin/env bash
# compare-sql.sh - SQL on Halcyon, in each shard layout, and on PostgreSQL 15 with a synchronous standby, one after the
# other in one run. pgbench sends the statements of STEP.sql, prepared; `tpcb` is pgbench's own, and `tpcc` is
# `run tpcc` under SERIALIZABLE. It also reports each fresh cluster's first minute, and its memory.
# STEPS may also name `sysbench` (its oltp_read_write), `tpch`, and `failover`, which always runs last.
#
#   tools/bench/compare-sql.sh
#   STEPS="increment scan" SHARDS=3 SYSTEMS=halcyon tools/bench/compare-sql.sh
#
# Environment, with times in seconds:
#   STEPS, SYSTEMS ("halcyon postgres"), CLIENTS (32)
#   SHARDS ("default 3 3-spread"), a cluster for each: default passes no --shards; N-spread has N shards and spread
#     tables, and N-colocated+spread a database of each kind
#   COMPILE (180): mixed load on the fresh cluster, for the JVMs' compilers; its first minute is reported
#   WARM_UP (30; at most 3 for PostgreSQL) and DURATION (10) of each step, SCALE of tpcb (10)
#   TPCC_WARM_UP (30; at most 3 for PostgreSQL), TPCC_DURATION (30), TPCC_OPTIONS ("--warehouses 2 --terminals 8")
#   TPCC_CACHED (none): a table of TPC-C that Halcyon caches
#   SYSBENCH_OPTIONS ("--tables=4 --table-size=25000 --threads=8"), TPCH_OPTIONS ("--scale 0.1 --warm-up-runs 3")
#   FAILOVER_DURATION (8) of the writes after each node is killed
#   STEP_LIMIT (600): after it a load or step counts as failed; HALCYON (./halcyon), BENCH_WORK
#
# A step that fails is reported as FAILED, the others go on, and the exit code is 1. Needs Linux, psql and pgbench,
# and sysbench for its step.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin sql
results=$work/results.txt
step_limit=${STEP_LIMIT:-600}
compile=${COMPILE:-180}
steps=${STEPS:-point index update insert transfer tpcb tpcc}
layouts=${SHARDS:-default 3 3-spread}
for layout in $layouts; do
  [[ $layout =~ ^(default|[0-9]+)(-colocated|-spread|-colocated\+spread)?$ ]] ||
    usage_error "SHARDS names $layout, but a layout is like default, 3, 3-spread or 3-colocated+spread"
done

declare -A scripts=() schemas=()
mix=()
for step in $steps; do
  [ "$step" != sysbench ] || command -v sysbench >/dev/null || usage_error "sysbench not found; on Debian: apt-get install sysbench"
  case $step in tpcb | tpcc | sysbench | tpch | failover) continue ;; esac
  directory=$basic_sql
  [ -f "$directory/$step.sql" ] || usage_error "STEPS names $step, but there is no $step.sql"
  scripts[$step]=$directory/$step.sql
  schemas[$directory/schema.sql]=1
  mix+=(-f "$directory/$step.sql")
done
[[ $steps != *tpc[ch]* ]] || "$bench/run" build

placements_of() { [[ $1 != *-* ]] || tr + ' ' <<<"${1#*-}"; }

# Prints a layout's columns of the report: LAYOUT, or LAYOUT:PLACEMENT.
targets_of() { # layout
  local placement
  [[ $1 == *-* ]] || echo "$1"
  for placement in $(placements_of "$1"); do echo "$1:$placement"; done
}

# Sets $target, and points $url to its database.
use_target() {
  target=$1
  [[ $1 != *:* ]] || url="${url%/*}/${1#*:}?${url#*\?}"
}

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
  if [ -n "${TPCC_CACHED:-}" ] && [ "$target" != postgres ]; then
    limited "$bench/run" tpcc --url "jdbc:$url" "${options[@]}" --duration 0 >&2 &&
      sql -c "ALTER TABLE tpcc.$TPCC_CACHED SET (cached = on)" || return
    options+=(--no-load)
  fi
  limited "$bench/run" tpcc --url "jdbc:$url" "${options[@]}" \
    --warm-up "$(warm_up_seconds "${TPCC_WARM_UP:-30}")" --duration "${TPCC_DURATION:-30}" | tee "$log" >&2 &&
    awk '/new orders per minute/ { print $1 / 60, 0 }' "$log"
}

# Both systems run it at PostgreSQL's default isolation level.
run_sysbench() { # options and command
  local options
  read -ra options <<<"${SYSBENCH_OPTIONS:---tables=4 --table-size=25000 --threads=8}"
  [[ $url =~ //(.*):([0-9]+)/(.*)\?user=(.*) ]] || return
  PGOPTIONS='-c default_transaction_isolation=read\ committed' limited sysbench oltp_read_write --db-driver=pgsql \
    --pgsql-host="${BASH_REMATCH[1]}" --pgsql-port="${BASH_REMATCH[2]}" --pgsql-db="${BASH_REMATCH[3]}" \
    --pgsql-user="${BASH_REMATCH[4]}" "${options[@]}" "$@"
}

sysbench_rate() { # prints transactions a second, and the number that sysbench has retried
  local seconds log=$work/sysbench-$target.txt
  seconds=$(warm_up_seconds "${WARM_UP:-30}")
  run_sysbench prepare >&2 && sql -c ANALYZE &&
    { [ "$seconds" = 0 ] || run_sysbench --time="$seconds" run >"$log"; } &&
    run_sysbench --time="${DURATION:-10}" run >"$log" || { cat "$log" >&2; return 1; }
  awk '$1 == "transactions:" { rate = substr($3, 2) } /ignored errors:/ { print rate, $3 }' "$log"
}

tpch_rate() { # prints the reciprocal of the geometric mean of the queries' times
  local options log=$work/tpch-$target.txt
  read -ra options <<<"${TPCH_OPTIONS:---scale 0.1 --warm-up-runs 3}"
  limited "$bench/run" tpch --url "jdbc:$url" "${options[@]}" | tee "$log" >&2 &&
    awk -F'|' '$2 ~ /Q[0-9]/ { logs += log($4 > 0.05 ? $4 : 0.05); n++ } END { if (n) print 1000 / exp(logs / n), 0 }' "$log"
}

# Kills each node in turn while a client of each target updates rows, and records the longest update.
measure_failover() { # targets
  local each node pid writers failed=
  printf '%s\n' '\set id random(1, 100)' 'UPDATE failover SET n = n + 1 WHERE id = :id;' >"$work/failover.sql"
  rm -f "$work"/latencies-*
  for each; do
    use_target "$each"
    sql -c 'CREATE TABLE failover (id int PRIMARY KEY, n bigint); INSERT INTO failover SELECT generate_series(1, 100), 0' || failed=1
  done
  for node in n1 n2 n3; do
    writers=()
    for each; do
      use_target "$each"
      run_pgbench "${FAILOVER_DURATION:-8}" -M prepared -f "$work/failover.sql" --max-tries 100 \
        -l --log-prefix "$work/latencies-$each-$node" >/dev/null &
      writers+=($!)
    done
    # A client that has not connected yet would not count its wait.
    for each; do
      use_target "$each"
      await_update || failed=1
    done
    cluster kill "$node" >&2 || failed=1
    for pid in "${writers[@]}"; do kill -0 "$pid" || failed=1; done
    for pid in "${writers[@]}"; do wait "$pid" || failed=1; done
    cluster restart "$node" >&2 || failed=1
  done
  for target; do
    [ -z "$failed" ] || { record failover FAILED; continue; }
    measure failover awk '$3 !~ /^[0-9]+$/ { lost++; next } $3 > most { most = $3 } END { print most / 1000, lost + 0 }' \
      "$work/latencies-$target"-*
  done
}

await_update() {
  local before
  before=$(sql -c 'SELECT sum(n) FROM failover') || return
  for _ in $(seq 50); do
    [ "$(sql -c 'SELECT sum(n) FROM failover')" = "$before" ] || return 0
    sleep 0.1
  done
  return 1
}

tpcb_load_rate() { # prints accounts a second
  local start=$EPOCHREALTIME
  limited pgbench "$url" -q -i -s "${SCALE:-10}" >&2 &&
    awk -v rows=$((${SCALE:-10} * 100000)) -v start="$start" -v end="$EPOCHREALTIME" 'BEGIN { print rows / (end - start), 0 }'
}

step_rate() {
  case $1 in
    tpcb) measure tpcb-load tpcb_load_rate && warm_rate -b tpcb-like ;;
    tpcc | sysbench | tpch) "$1_rate" ;;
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

# The targets share the time. Only the first one meets a fresh cluster.
warm_up_compilers() { # targets
  local each share=$(((compile + $# - 1) / $#)) seconds
  for each; do
    use_target "$each"
    seconds=$share
    if [ "$each" = "$1" ]; then
      fresh_seconds=$((share < 60 ? share : 60))
      measure fresh pgbench_rate "$fresh_seconds" -P 10 "${mix[@]}"
      seconds=$((share - fresh_seconds))
    fi
    [ "$seconds" = 0 ] || pgbench_rate "$seconds" -P 30 "${mix[@]}" >/dev/null || record compile FAILED
  done
}

measure_cluster() { # layout
  local step each pids targets shards=()
  target=$1
  [[ $1 == default* ]] || shards=(--shards "${1%-*}")
  start_cluster "${shards[@]}" || { record start FAILED; return; }
  pids=$(cluster_pids)
  for each in $(placements_of "$1"); do
    sql -c "CREATE DATABASE $each" -c "ALTER DATABASE $each SET default_table_placement = $each" ||
      { record start FAILED; return; }
  done
  mapfile -t targets < <(targets_of "$1")
  for each in "${targets[@]}"; do use_target "$each" && load; done
  [ "$compile" = 0 ] || [ "${#mix[@]}" = 0 ] || warm_up_compilers "${targets[@]}"
  for step in ${steps/failover/}; do
    for each in "${targets[@]}"; do
      use_target "$each"
      measure "$step" step_rate "$step"
      measure "memory:$step" resident_gib "$pids"
    done
  done
  [[ $steps != *failover* ]] || measure_failover "${targets[@]}"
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
  [ "$steps" != failover ] || return 0
  target=postgres
  start_peer postgres
  load
  [ "${#mix[@]}" = 0 ] || measure fresh pgbench_rate "${DURATION:-10}" "${mix[@]}"
  for step in ${steps/failover/}; do measure "$step" step_rate "$step"; done
}

report() {
  local layout each name columns=() titles=(step PostgreSQL/s)
  for layout in $layouts; do
    if [[ $layout == default* ]]; then name="default layout"; else name="${layout%-*} shards"; fi
    for each in $(targets_of "$layout"); do
      columns+=("$each")
      if [[ $each == *:* ]]; then titles+=("$name, ${each#*:}/s"); else titles+=("$name/s"); fi
      titles+=(ratio GiB)
    done
  done
  awk -v layouts="${columns[*]}" -v fresh="${fresh_seconds:-${DURATION:-10}}" '
    function shown(value, format) { return value == "" || value == "FAILED" ? value : sprintf(format, value) }
    { value[$1, $2] = $3 }
    $2 !~ /^memory:/ { if (!($2 in failed)) order[++rows] = $2; failed[$2] += $4 }
    END {
      title["fresh"] = "mix, first " fresh " s"; title["tpcc"] = "tpcc, new orders"
      title["tpcb-load"] = "pgbench -i, accounts"; title["tpch"] = "tpch, geometric mean"
      title["failover"] = "failover, longest update in ms"
      columns = split(layouts, layout)
      for (r = 1; r <= rows; r++) {
        step = order[r]; theirs = value["postgres", step]; rate = step == "tpch" ? "%.1f" : "%.0f"
        printf "%s\t%s", (step in title ? title[step] : step), shown(theirs, rate)
        for (c = 1; c <= columns; c++) {
          ours = value[layout[c], step]
          printf "\t%s\t%s\t%s", shown(ours, rate), (ours * theirs > 0 ? sprintf("%.2f", ours / theirs) : ""),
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
