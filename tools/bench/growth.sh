#!/usr/bin/env bash
# growth.sh - grows a cluster with the chart's memory to many times a split size of 1 MiB, under writes.
#
# It then restarts the cluster, and compares every row. A failed write or a wrong row ends the run.
#
# Environment: TIMES (1000: the data in split sizes), NODES (4), HALCYON_JAVA_OPTS (added to the chart's options), HALCYON,
# BENCH_WORK. Needs psql, Linux, and 6 MB of disk for each split size.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
times=${TIMES:-1000}
[[ $times =~ ^[1-9][0-9]*0$ ]] || usage_error "TIMES is a multiple of 10, not $times"

begin growth
export HALCYON_NODE_SHARDING_SPLIT_BYTES=1MiB HALCYON_NODE_SHARDING_SPLIT_AFTER=2s
export HALCYON_ROUTER_SQL_SPREAD_TABLE_BYTES=1MiB HALCYON_ROUTER_SQL_SPREAD_INTERVAL=1s
user_options=${HALCYON_JAVA_OPTS:-}
chart_options() { echo "-Xms$(($1 / 2))m -Xmx$(($1 / 2))m -XX:MaxDirectMemorySize=$(($1 / 8))m -XX:+ExitOnOutOfMemoryError $user_options"; } # MiB
HALCYON_JAVA_OPTS=$(chart_options 2048)
export HALCYON_JAVA_OPTS
shrink_router() { HALCYON_JAVA_OPTS=$(chart_options 1024) cluster restart r1 >&2; }

# 1,024 of these rows are a little more than a split size. Their payloads repeat too seldom to compress.
rows() { # first-id last-id
  awk -v first="$1" -v last="$2" '{ payload[NR - 1] = $0 }
    END { for (id = first; id <= last; id++) printf "%d\t%s\n", id, payload[id % NR] }' "$work/payloads"
}

# Inserts the numbers from 1 on, one in each transaction, while the file `busy` exists.
write_numbers() {
  local n=0
  while [ -e "$work/busy" ]; do
    echo "INSERT INTO numbers VALUES ($((++n)));"
    echo "$n" >"$work/written"
    sleep 0.1
  done | sql -f -
}

# Prints the threads, open files and peak resident MiB of each node.
sample_nodes() {
  local pid
  for pid in $(cluster status -o json | status_field pid n); do
    awk -v files="$(find "/proc/$pid/fd" -mindepth 1 | wc -l)" \
      '$1 == "VmHWM:" { memory = int($2 / 1024) } $1 == "Threads:" { print $2, files, memory }' "/proc/$pid/status"
  done >>"$work/samples"
}

admin_cluster() { "$halcyon" admin cluster --router "$routers"; }
shards() { admin_cluster | grep -cE '^s[1-9][0-9]* '; }

compare_rows() {
  sql -c 'COPY (SELECT * FROM grown ORDER BY id) TO STDOUT' | cmp - <(rows 1 $((1024 * times)))
  sql -c 'SELECT * FROM numbers ORDER BY n' | cmp - <(seq "$(cat "$work/written")")
}

head -c $((16381 * 768)) /dev/urandom | base64 -w 1024 >"$work/payloads"
: >"$work/samples"
start_cluster --nodes "${NODES:-4}" --wait 3m
shrink_router
sql -c 'CREATE TABLE grown (id int PRIMARY KEY, payload text)' -c 'CREATE TABLE numbers (n int PRIMARY KEY) WITH (placement = spread, key_blocks = off)'
touch "$work/busy"
write_numbers &
writer=$!
for ((loaded = 0; loaded < times; loaded += 10)); do
  rows $((1024 * loaded + 1)) $((1024 * (loaded + 10))) | sql -c 'COPY grown FROM STDIN'
  if ((loaded % 100 == 90)); then
    sample_nodes
    echo "$SECONDS s: $((loaded + 10)) MiB in $(shards) shards" >&2
  fi
done
[ "$(sql -c "SELECT placement FROM halcyon_table_placement WHERE tablename = 'grown'")" = spread ] ||
  { echo 'the table has not spread while it was written' >&2 && exit 1; }
# Until the splits have caught up with the data.
before=0
while now=$(shards) && [ "$now" != "$before" ]; do
  before=$now
  sleep 20
done
rm "$work/busy"
wait "$writer"
sample_nodes

cluster stop >&2
cluster start --wait 3m >&2
shrink_router
compare_rows
sample_nodes
admin_cluster >&2
awk -v OFS='\t' -v times="$times" -v shards="$(shards)" '
  { for (i = 1; i <= 3; i++) if ($i > most[i]) most[i] = $i }
  END { print times, shards, most[1], most[2], most[3] }' "$work/samples" |
  table 'split sizes' shards 'threads of a node' 'open files' 'resident MiB'
