#!/usr/bin/env bash
# ingestion.sh - COPY, CREATE INDEX and restore, through the Raft log and as ingested SST files, in one run.
#
# Each mode gets a fresh cluster of three nodes and a router, so the servers are cold. The table is that of
# compare-bulk.sh. The backup has key-value pairs, as in operations.sh; it is made first, and kept for later runs.
#
# Environment: ROWS (1000000), KEYS (300000), VALUE_BYTES (1000), SHARDS (3), MODES ("log files"), HALCYON, BENCH_WORK.
# Needs psql and Linux.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
shopt -s inherit_errexit
begin ingestion
rows=${ROWS:-1000000}
keys=${KEYS:-300000}
value_bytes=${VALUE_BYTES:-1000}
backup=$work/backup-$keys-$value_bytes

make_backup() {
  rm -rf "$backup.partial"
  start_cluster --nodes 1 --shards 3
  "$halcyon" bench kv --router "$routers" --keys "$keys" --value-bytes "$value_bytes" --steps ycsb-b:1 --warm-up 0 --duration 1
  "$halcyon" backup create --router "$routers" --to "$backup.partial"
  mv "$backup.partial" "$backup"
}

step() { # name amount command...
  local began before
  before=$(process_usage "$pids")
  began=$(date +%s.%N)
  "${@:3}" >&2
  echo "$began $(date +%s.%N) $before $(process_usage "$pids")" | awk -v name="$1" -v mode="$mode" -v amount="$2" '
    { printf "%s\t%s\t%.1f\t%.1f\t%.1f\t%.0f\n", name, mode, amount / ($2 - $1), $2 - $1, $6 - $3, $7 - $4 }'
}

measure() {
  case $mode in
    log) export HALCYON_ROUTER_ADMISSION_INGEST_BYTES_MAX=0 ;;
    files) unset HALCYON_ROUTER_ADMISSION_INGEST_BYTES_MAX ;;
    *) usage_error "no such mode: $mode" ;;
  esac
  start_cluster --shards "${SHARDS:-3}"
  pids=$(cluster_pids)
  step 'restore, MB/s' $((keys * value_bytes / 1000000)) "$halcyon" restore --router "$routers" --from "$backup"
  sql -c 'CREATE TABLE fact (id int PRIMARY KEY, grp int, dim_id int, x int)'
  step 'COPY, rows/s' "$rows" sql -c "\\copy fact FROM '$work/fact.tsv'"
  step 'CREATE INDEX, rows/s' "$rows" sql -c 'CREATE INDEX fact_dim ON fact (dim_id)'
  [ "$(sql -c 'SELECT count(*) FROM fact WHERE dim_id = 0')" = $((rows / 10000)) ] || { echo "rows are missing" >&2 && exit 1; }
}

[ -d "$backup" ] || make_backup >&2
fact_rows "$rows" >"$work/fact.tsv"
for mode in ${MODES:-log files}; do measure; done >"$work/results"
stop_cluster
rm -rf "$data"
sort -s -t$'\t' -k1,1 "$work/results" | table step mode rate seconds "servers' CPU seconds" 'MB written'
