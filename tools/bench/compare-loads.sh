#!/usr/bin/env bash
# compare-loads.sh - CREATE INDEX and `pgbench -i` on Halcyon and on PostgreSQL 15 with synchronous standbys, one
# after the other, in one run.
#
#   SHARDS=1 tools/bench/compare-loads.sh
#   PLACEMENT=spread tools/bench/compare-loads.sh
#
# The first run of each step has cold JVMs. The other row is the median of the later runs.
#
# Environment: ROWS (330000), SCALE (10), REPEAT (3), SHARDS (3), HALCYON (./halcyon), BENCH_WORK,
# SYSTEMS ("halcyon postgres"). Needs psql and pgbench.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
shopt -s inherit_errexit
begin loads

seconds() { # command...
  local began
  began=$(date +%s.%N)
  "$@" >&2
  awk -v from="$began" -v to="$(date +%s.%N)" 'BEGIN { print to - from }'
}

create_index() {
  seconds sql -c 'CREATE INDEX fact_dim ON fact (dim_id)'
  sql -c 'DROP INDEX fact_dim'
}

initialize() { seconds pgbench "$url" -q -i -s "${SCALE:-10}"; }

step() { # name function
  local first later
  first=$("$2")
  later=$(for _ in $(seq "${REPEAT:-3}"); do "$2"; done | median)
  printf '%s\t%s\t%s\n' "$system" "$1, first run" "$first" "$system" "$1, later runs" "$later" | tee -a "$work/loads.tsv" >&2
}

measure() {
  sql -c 'CREATE TABLE fact (id int PRIMARY KEY, grp int, dim_id int, x int)'
  fact_rows "${ROWS:-330000}" | sql -c 'COPY fact FROM STDIN' -c 'ANALYZE fact'
  step 'CREATE INDEX' create_index
  step 'pgbench -i' initialize
}

measure_halcyon() {
  start_cluster --shards "${SHARDS:-3}"
  measure
}

measure_postgres() {
  start_peer postgres
  measure
}

rm -f "$work/loads.tsv"
for_each_system "halcyon postgres"
awk -F'\t' '
  { seconds[$1, $2] = $3; if (!($2 in seen)) { seen[$2] = 1; order[++count] = $2 } }
  END {
    for (i = 1; i <= count; i++) {
      h = seconds["halcyon", order[i]]; p = seconds["postgres", order[i]]
      printf "%s\t%.2f\t%.2f\t%s\n", order[i], h, p, h && p ? sprintf("%.1f", h / p) : ""
    }
  }' "$work/loads.tsv" | table step 'Halcyon, s' 'PostgreSQL, s' 'times as long'
