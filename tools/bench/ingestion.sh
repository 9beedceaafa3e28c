#!/usr/bin/env bash
# ingestion.sh - COPY, CREATE INDEX and restore, through the Raft log and as ingested SST files, in one run.
#
# Each mode gets a fresh cluster of three nodes and a router, so the servers are cold. The table is that of
# compare-bulk.sh. The backup has key-value pairs, as in operations.sh; it is made first, and kept for later runs.
#
# Environment: ROWS (1000000), KEYS (300000), VALUE_BYTES (1000), SHARDS (3), MODES ("log files"), HALCYON, BENCH_WORK.
# Needs psql and Linux.
set -euo pipefail
shopt -s inherit_errexit
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
halcyon=${HALCYON:-$here/../../halcyon}
work=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}/ingestion
rows=${ROWS:-1000000}
keys=${KEYS:-300000}
value_bytes=${VALUE_BYTES:-1000}
backup=$work/backup-$keys-$value_bytes

cluster() { "$halcyon" cluster "$@" --data "$work/cluster"; }

discard() {
  [ ! -d "$work/cluster" ] || cluster stop >&2
  rm -rf "$work/cluster"
}

start() { # nodes shards
  cluster start --nodes "$1" --routers 1 --shards "$2" >&2
  local status
  status=$(cluster status -o json)
  pids=$(sed -n 's/.*"pid": *\([0-9]*\).*/\1/p' <<<"$status")
  router=$(sed -n 's/.*"address": *"\([^"]*\)", *"postgres": *".*/\1/p' <<<"$status")
  url=postgresql://halcyon@$(sed -n 's/.*"postgres": *"\([^"]*\)".*/\1/p' <<<"$status")/halcyon
}

make_backup() {
  rm -rf "$backup.partial"
  start 1 3
  "$halcyon" bench kv --router "$router" --keys "$keys" --value-bytes "$value_bytes" --steps ycsb-b:1 --warm-up 0 --duration 1
  "$halcyon" backup create --router "$router" --to "$backup.partial"
  mv "$backup.partial" "$backup"
  discard
}

sql() { psql "$url" -XqAt -v ON_ERROR_STOP=1 -c "$1"; }

# Prints the time, the servers' CPU seconds and the MB that they have written to disk.
usage() {
  for pid in $pids; do cat "/proc/$pid/stat" "/proc/$pid/io"; done |
    awk -v now="$(date +%s.%N)" -v hz="$(getconf CLK_TCK)" '
      NF > 2 { cpu += $14 + $15 } $1 == "write_bytes:" { bytes += $2 } END { print now, cpu / hz, bytes / 1e6 }'
}

step() { # name amount command...
  local before
  before=$(usage)
  "${@:3}" >&2
  echo "$before $(usage)" | awk -v name="$1" -v mode="$mode" -v amount="$2" '
    { printf "| %s | %s | %.1f | %.1f | %.1f | %.0f |\n", name, mode, amount / ($4 - $1), $4 - $1, $5 - $2, $6 - $3 }'
}

measure() {
  case $mode in
    log) export HALCYON_ROUTER_ADMISSION_INGEST_BYTES_MAX=0 ;;
    files) unset HALCYON_ROUTER_ADMISSION_INGEST_BYTES_MAX ;;
    *) echo "no such mode: $mode" >&2 && exit 2 ;;
  esac
  start 3 "${SHARDS:-3}"
  step 'restore, MB/s' $((keys * value_bytes / 1000000)) "$halcyon" restore --router "$router" --from "$backup"
  sql 'CREATE TABLE fact (id int PRIMARY KEY, grp int, dim_id int, x int)'
  step 'COPY, rows/s' "$rows" sql "\\copy fact FROM '$work/fact.tsv'"
  step 'CREATE INDEX, rows/s' "$rows" sql 'CREATE INDEX fact_dim ON fact (dim_id)'
  [ "$(sql 'SELECT count(*) FROM fact WHERE dim_id = 0')" = $((rows / 10000)) ] || { echo "rows are missing" >&2 && exit 1; }
  discard
}

mkdir -p "$work"
trap discard EXIT
discard
[ -d "$backup" ] || make_backup >&2
awk -v n="$rows" 'BEGIN { for (i = 1; i <= n; i++) print i "\t" i % 100 "\t" (i * 7919) % 10000 "\t" i % 1000 }' >"$work/fact.tsv"
for mode in ${MODES:-log files}; do measure; done >"$work/results"
echo "| step | mode | rate | seconds | servers' CPU seconds | MB written |"
echo '|---|---|---|---|---|---|'
sort -s -t'|' -k2,2 "$work/results"
