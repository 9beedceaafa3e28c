#!/usr/bin/env bash
# compare-bulk.sh - SQL over many rows on Halcyon and on PostgreSQL 15 with two synchronous standbys, by psql, one
# after the other, in one run: COPY of a table into a database that has it empty, CREATE INDEX, an aggregate over
# all rows, and a join of all of them with a small table.
#
# It starts three nodes and a router by `halcyon cluster start`, measures, stops them, does the same with
# PostgreSQL, and prints a table. The answers of both must be equal, or it fails.
#
#   tools/bench/compare-bulk.sh
#   ROWS=100000 SYSTEMS=halcyon tools/bench/compare-bulk.sh
#   SUITE=shapes WARM_UP=3 tools/bench/compare-bulk.sh    # the statements of sql/shapes instead, each warm only
#   SUITE=terms WARM_UP=10 tools/bench/compare-bulk.sh    # likewise sql/terms: inverted indexes, and a trigger
#   SUITE=sorts WARM_UP=3 tools/bench/compare-bulk.sh     # likewise sql/sorts: sorts, windows, aggregates in an order
#
# Each query has three rows: the median of its first runs, while the JVMs still compile it; the median after a warm-up;
# and, as warm, the median of runs before each of which one row in 200 has changed, which defeats the scan cache.
#
# Environment: ROWS (1000000), REPEAT (5: runs of which the median counts), WARM_UP (30: runs that do not count),
# SHARDS (3), PLACEMENT, CLUSTER_FLAGS, HALCYON (./halcyon), BENCH_WORK, SYSTEMS ("halcyon postgres"). Needs psql.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin bulk
rows=${ROWS:-1000000}
suite=${SUITE:-bulk}

# Runs statements and prints the milliseconds of the last one; its answer goes to $work/answer.
timed() { # statements
  sql -c '\timing on' "$@" >"$work/out"
  grep -v '^Time:\|^Timing' "$work/out" | sort >"$work/answer" || true
  sed -n 's/^Time: \([0-9.]*\) ms.*/\1/p' "$work/out" | tail -n1
}

median_time() { # psql's options; the last statement counts
  for _ in $(seq "${REPEAT:-5}"); do timed "$@"; done | median
}

result() { # step, milliseconds
  printf '%s\t%s\t%s\n' "$system" "$1" "$2" | tee -a "$work/bulk.tsv" >&2
}

query() { # step, query
  result "$1, first runs" "$(median_time -c "$2")"
  for _ in $(seq "${WARM_UP:-30}"); do timed -c "$2" >/dev/null; done
  result "$1, warm" "$(median_time -c "$2")"
  result "$1, after writes" "$(median_time -c "UPDATE fact SET x = x + 1 WHERE id IN ($(seq -s, 1 200 "$rows"))" -c "$2")"
  cat "$work/answer" >>"$work/answers.$system"
}

measure_statements() {
  sql -f "$bench/sql/$suite/schema.sql" >/dev/null 2>&1
  local line statements
  while IFS='|' read -ra line; do
    statements=("${line[@]:1}")
    statements=("${statements[@]/#/--command=}")
    for _ in $(seq "${WARM_UP:-30}"); do timed "${statements[@]}" >/dev/null; done
    result "${line[0]% }" "$(median_time "${statements[@]}")"
    cat "$work/answer" >>"$work/answers.$system"
  done < <(grep -v '^#' "$bench/sql/$suite/statements.txt")
}

measure_bulk() {
  timed -c 'DROP TABLE IF EXISTS fact, dim' >/dev/null
  timed -c 'CREATE TABLE fact (id int PRIMARY KEY, grp int, dim_id int, x int)' >/dev/null
  timed -c 'CREATE TABLE dim (id int PRIMARY KEY, cat int)' >/dev/null
  timed -c "\\copy dim FROM '$work/dim.tsv'" >/dev/null
  result copy "$(timed -c "\\copy fact FROM '$work/fact.tsv'")"
  result index "$(timed -c 'CREATE INDEX fact_dim ON fact (dim_id)')"
  timed -c 'ANALYZE' >/dev/null
  query aggregate 'SELECT grp, count(*), sum(x) FROM fact GROUP BY grp'
  query join 'SELECT d.cat, count(*), sum(f.x) FROM fact f JOIN dim d ON f.dim_id = d.id GROUP BY d.cat'
}

measure() {
  if [ "$suite" = bulk ]; then measure_bulk; else measure_statements; fi
}

measure_halcyon() {
  # shellcheck disable=SC2086 # several flags in one variable
  start_cluster --shards "${SHARDS:-3}" ${CLUSTER_FLAGS:-}
  measure
}

measure_postgres() {
  start_peer postgres
  measure
}

fact_rows "$rows" >"$work/fact.tsv"
awk 'BEGIN { for (i = 0; i < 10000; i++) print i "\t" i % 50 }' >"$work/dim.tsv"
rm -f "$work/bulk.tsv" "$work"/answers.*
for_each_system "halcyon postgres"
[ -n "${SYSTEMS:-}" ] || cmp "$work/answers.halcyon" "$work/answers.postgres"
[ "$suite" = bulk ] || rows=0
awk -F'\t' -v OFS='\t' -v n="$rows" '
  { ms[$1, $2] = $3; if (!($2 in seen)) { seen[$2] = 1; order[++count] = $2 } }
  END {
    for (i = 1; i <= count; i++) {
      step = order[i]; h = ms["halcyon", step]; p = ms["postgres", step]
      print step, h, h && n ? int(1000 * n / h) : "", p, h && p ? sprintf("%.2f", p / h) : ""
    }
  }' "$work/bulk.tsv" | table step 'Halcyon ms' rows/s 'PostgreSQL ms' ratio
