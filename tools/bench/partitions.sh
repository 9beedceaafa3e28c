#!/usr/bin/env bash
# partitions.sh - the latency of pruned statements on a table of 10 range partitions and on one of 1,000.
# Each partition has 100 rows, and the statements use the first ten of either table.
#
#   tools/bench/partitions.sh [URL]      a running Halcyon or PostgreSQL; the schema partitions_bench is replaced
#
# Environment: DURATION (5) of each run in seconds. Needs psql and pgbench.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
url=${1:-postgresql://halcyon@127.0.0.1:7432/halcyon}
run() { sql -c 'set client_min_messages = warning' -c "$1"; }

run 'drop schema if exists partitions_bench cascade; create schema partitions_bench'
for count in 10 1000; do
  table=partitions_bench.t$count
  run "create table $table (id int primary key, n int) partition by range (id);
    do \$\$ begin for i in 0..$count - 1 loop
      execute format('create table ${table}_%s partition of $table for values from (%s) to (%s)', i, i * 100, i * 100 + 100);
    end loop; end \$\$"
  run "insert into $table select i, 0 from generate_series(0, $count * 100 - 1) i"
  run "analyze $table"
done

# latency STATEMENT MODE COUNT prints milliseconds.
latency() {
  printf '\\set id random(0, 899)\n%s\n' "${1/TABLE/partitions_bench.t$3}" |
    run_pgbench "${DURATION:-5}" -M "$2" -f - | cut -d' ' -f3
}

for statement in 'select n from TABLE where id = :id' \
  'select sum(n) from TABLE where id between :id and :id + 100' \
  'update TABLE set n = n + 1 where id = :id'; do
  for mode in simple prepared; do
    latency "$statement" "$mode" 10 >/dev/null
    # The larger table goes first, so that any further warm-up counts against it.
    many=$(latency "$statement" "$mode" 1000)
    printf '%s\t%s\t%s\t%s\n' "$statement" "$mode" "$(latency "$statement" "$mode" 10)" "$many"
  done
done | table statement protocol 'ms at 10' 'ms at 1,000'
run 'drop schema partitions_bench cascade'
