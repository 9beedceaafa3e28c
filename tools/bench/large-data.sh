#!/usr/bin/env bash
# large-data.sh [PART...] - ten gigabytes on three nodes with 1 GiB heaps, and on PostgreSQL 15 with two standbys.
#
#   append    COPY of a tenth of the data into an empty table, and of three more tenths into the same table
#   copy      COPY of six tenths into another empty table, across Halcyon's first split
#   count     counts the rows of both tables
#   index     CREATE INDEX on the larger table
#   analyze   ANALYZE of the larger table
#   purge     point selects on the larger table, without a purge and during the purge after a split
#   backup    a backup, its restore into a new cluster, and a comparison of all rows with those loaded (Halcyon only)
#
# Without arguments all of them; they always run in this order. The parts after `copy` imply it, unless `append` is the
# only load that is named. Each figure is printed when it is known, and a table at the end. A wrong result ends the run.
#
# Environment: MEGABYTES (10000: a row has 500 bytes; the split size shrinks in proportion), SELECT_SECONDS (20: of each
# measurement of point selects), HALCYON_JAVA_OPTS (-Xmx1g), SYSTEMS ("halcyon postgres"), HALCYON, BENCH_WORK.
# Needs psql, pgbench, curl, Linux, and 53 GB of disk at full size.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
shopt -s inherit_errexit
megabytes=${MEGABYTES:-10000}
select_seconds=${SELECT_SECONDS:-20}
[[ $megabytes =~ ^[1-9][0-9]*$ && $megabytes -ge 10 ]] || usage_error "MEGABYTES is a number from 10 on, not $megabytes"
[[ $select_seconds =~ ^[1-9][0-9]*$ ]] || usage_error "SELECT_SECONDS is a positive number, not $select_seconds"
all_parts='append copy count index analyze purge backup'
parts=${*:-$all_parts}
for part in $parts; do [[ " $all_parts " == *" $part "* ]] || usage_error "no such part: $part"; done
wanted() { [[ " $parts " == *" $1 "* ]]; }
wanted append || parts+=' copy'

begin large-data
export HALCYON_JAVA_OPTS=${HALCYON_JAVA_OPTS:--Xmx1g}
export HALCYON_NODE_SHARDING_SPLIT_BYTES=$(((4 << 30) * megabytes / 10000))
export HALCYON_NODE_SHARDING_SPLIT_AFTER=$((1 + 59 * (megabytes < 10000 ? megabytes : 10000) / 10000))s
export POSTGRES_MAX_WAL_SIZE=4GB
tenth=$((200 * megabytes)) # rows
declare -A rows_of
tables=()
if wanted append; then tables+=(appended) && rows_of[appended]=$((4 * tenth)); fi
if wanted copy; then tables+=(copied) && rows_of[copied]=$((6 * tenth)); fi
large=${tables[-1]}
total_rows=$((${rows_of[appended]:-0} + ${rows_of[copied]:-0}))

fail() {
  echo "$*" >&2
  exit 1
}

# --- Disk and data ---------------------------------------------------------------------------------

remove_data() {
  [ ! -d "$data" ] || cluster stop >&2
  [ ! -d "$BENCH_WORK/postgres" ] || peer postgres stop
  rm -rf "$data" "$work/backup" "$BENCH_WORK/postgres"
}

# One system's data is on the disk at a time: three copies, and their logs or a backup.
check_disk() {
  local loaded=$((total_rows / 2000)) needed free
  needed=$((36 * loaded / 10 + (4 * loaded < 15000 ? 4 * loaded : 15000) + 1500))
  free=$(df --output=avail -BMB "$work" | tail -n1 | tr -dc 0-9)
  [ "$free" -ge "$needed" ] ||
    fail "$work has $free MB free, and this run needs $needed MB: set BENCH_WORK to a larger disk, or lower MEGABYTES"
}

# Prints rows in key order. Their payloads are random, and repeat too seldom to compress.
rows() { # first-id last-id
  awk -v first="$1" -v last="$2" '{ payload[NR - 1] = $0 }
    END { for (id = first; id <= last; id++) printf "%d\t%d\t%s\n", id, id * 104729 % 999983, payload[id % NR] }' "$work/payloads"
}

copy_rows() { rows "$2" "$3" | sql -c "COPY $1 FROM STDIN"; } # table first-id last-id

# --- Measurement -----------------------------------------------------------------------------------

now() { date +%s.%N; }
calculate() { awk "BEGIN { printf \"$1\", $2 }"; } # format expression
since() { calculate %.1f "$(now) - $1"; }

figure() { printf '%s\t%s\t%s\n' "$system" "$1" "$2" | tee -a "$work/figures.tsv"; } # name value

# Updates a small table five times a second while the file `busy` exists, and prints psql's timings.
update_other_table() {
  while [ -e "$work/busy" ]; do
    echo 'UPDATE other SET n = n + 1 WHERE id = 1;'
    sleep 0.2
  done | psql "$url" -Xq -c '\timing on' -f - 2>&1
}

timed() { # name command...
  local began
  began=$(now)
  "${@:2}" >&2
  figure "$1, s" "$(since "$began")"
}

# As timed, with a client of another table.
step() { # name command...
  touch "$work/busy"
  update_other_table >"$work/other.log" &
  local client=$! failed
  timed "$@"
  rm "$work/busy"
  wait "$client"
  failed=$(grep -c 'ERROR:' "$work/other.log" || true)
  figure "$1: slowest update of another table, ms" \
    "$(awk '$1 == "Time:" && $2 > most { most = $2 } END { printf "%.0f", most }' "$work/other.log")"
  [ "$failed" = 0 ] || figure "$1: failed updates of another table" "$failed"
}

# Prints the bytes written to the block device. The counters of processes would be too high: they include a whole
# folio, of up to 2 MiB, for each small write to a synced file.
written_bytes() {
  sync -f "$work"
  awk '{ printf "%.0f", $7 * 512 }' "$device_counters"
}

# Waits until compactions and checkpoints have ended, and prints written_bytes.
written_bytes_at_rest() {
  local before=0 after
  [ "$system" = halcyon ] || sql -c CHECKPOINT
  while after=$(written_bytes) && [ $((after - before)) -gt 4000000 ]; do
    before=$after
    sleep 2
  done
  echo "$after"
}

sample_disk() { # directories
  while :; do
    { du -scm "$@" 2>/dev/null || true; } | tail -n1 | cut -f1
    sleep $((megabytes < 1000 ? 1 : 5))
  done >>"$work/disk.$system"
}

peak_memory() { # name
  local pid
  figure "$1, MiB" "$(for pid in ${pids//,/ }; do cat "/proc/$pid/status"; done |
    awk '$1 == "VmHWM:" && $2 > most { most = $2 } END { printf "%.0f", most / 1024 }')"
}

# --- Halcyon's shards ------------------------------------------------------------------------------

admin() { "$halcyon" admin "$@" --router "$routers" >&2; }

# Automatic splits would add their purges to the figures of other work.
hold_splits() { [ "$system" != halcyon ] || admin rebalance pause; }
allow_splits() { [ "$system" != halcyon ] || admin rebalance resume; }

# Prints id, bytes and whether it is purging, for each data shard.
shards() {
  curl -fsS --retry 5 "http://$http/cluster.json" | tr '{' '\n' |
    sed -n 's/^"id":\([1-9][0-9]*\),"group".*"bytes":\([0-9]*\),.*"purging":\([a-z]*\).*/\1 \2 \3/p' | grep .
}

purging() {
  local state
  state=$(shards) || fail "http://$http/cluster.json does not say which shards are purging"
  [[ $state == *true* ]]
}

await_purges() { while purging; do sleep 0.5; done; }

# --- Parts -----------------------------------------------------------------------------------------

create_table() { sql -c "CREATE TABLE $1 (id bigint PRIMARY KEY, account int, payload text)"; }

expect() { # answer query
  local answer
  answer=$(sql -c "$2")
  [ "$answer" = "$1" ] || fail "$2 returned $answer instead of $1"
}

part_append() {
  local before i
  create_table appended
  hold_splits
  step "COPY of $((megabytes / 10)) MB into an empty table" copy_rows appended 1 "$tenth"
  before=$(written_bytes_at_rest)
  for i in 1 2 3; do
    step "COPY of $((megabytes / 10)) MB more ($i)" copy_rows appended $((i * tenth + 1)) $(((i + 1) * tenth))
  done
  figure 'bytes written per appended byte and replica' \
    "$(calculate %.1f "($(written_bytes_at_rest) - $before) / (3 * $tenth * 500) / 3")"
  allow_splits
}

part_copy() {
  create_table copied
  step "COPY of $((6 * megabytes / 10)) MB into an empty table" copy_rows copied 1 "${rows_of[copied]}"
}

count_rows() {
  local name
  for name in "${tables[@]}"; do expect "${rows_of[$name]}" "SELECT count(*) FROM $name"; done
}

part_count() { step "count of $total_rows rows" count_rows; }

check_index() {
  local expected
  expected=$(awk -v n="${rows_of[$large]}" 'BEGIN { print int((n - 1) / 999983) + 1 }')
  expect "$expected" "SELECT count(*) FROM $large WHERE account = 104729"
}

part_index() {
  step "CREATE INDEX on ${rows_of[$large]} rows" sql -c "CREATE INDEX ON $large (account)"
  check_index
}

part_analyze() { step "ANALYZE of ${rows_of[$large]} rows" sql -c "ANALYZE $large"; }

select_rate() { # seconds
  local rate failed
  read -r rate failed _ < <(run_pgbench "$1" -M prepared -c 16 -j 2 -f "$work/point.sql")
  [ "$failed" = 0 ] || fail "$failed point selects failed"
  calculate %.0f "$rate"
}

# Splits the largest shard. Selects run in rounds of 2 s; a round during which the purge ends counts only if it is the first.
measure_purge() { # rate without a purge
  local shard bytes began written rate rates=() during after
  read -r shard bytes _ < <(shards | sort -k2,2nr)
  written=$(written_bytes_at_rest)
  admin shard split "s$shard"
  began=$(now)
  while rate=$(select_rate 2) || exit; do
    if purging || [ ${#rates[@]} = 0 ]; then rates+=("$rate"); fi
    if [ $((2 * ${#rates[@]})) -ge "$select_seconds" ] || ! purging; then break; fi
  done
  during=$(printf '%s\n' "${rates[@]}" | awk '{ sum += $1 } END { printf "%.0f", sum / NR }')
  figure 'point selects a second, during a purge' "$during"
  await_purges
  figure 'purge of both halves, s' "$(since "$began")"
  figure 'size of the purged shard, MB' $((bytes / 1000000))
  figure 'bytes written per byte of that shard and replica' \
    "$(calculate %.2f "($(written_bytes_at_rest) - $written) / $bytes / 3")"
  after=$(select_rate "$select_seconds")
  figure 'point selects a second, after the purge' "$after"
  figure 'rate during the purge, over the higher rate without one' "$(calculate %.2f "$during / ($1 > $after ? $1 : $after)")"
}

part_purge() {
  local rate
  printf '\\set id random(1, %d)\nSELECT * FROM %s WHERE id = :id;\n' "${rows_of[$large]}" "$large" >"$work/point.sql"
  hold_splits
  [ "$system" != halcyon ] || timed 'wait for the purges of earlier splits' await_purges
  select_rate $((2 * select_seconds)) >/dev/null
  rate=$(select_rate "$select_seconds")
  figure 'point selects a second' "$rate"
  [ "$system" != halcyon ] || measure_purge "$rate"
  allow_splits
}

compare_rows() {
  local name
  for name in "${tables[@]}"; do
    sql -c "COPY (SELECT * FROM $name ORDER BY id) TO STDOUT" | cmp - <(rows 1 "${rows_of[$name]}") ||
      fail "the restored table $name differs from the rows that were loaded"
  done
}

# The new cluster replaces the old one on the disk.
restore_backup() {
  start_cluster
  pids=$(cluster_pids)
  timed restore "$halcyon" restore --router "$routers" --from "$work/backup"
  timed 'comparison of all restored rows' compare_rows
  if wanted index; then check_index; fi
  peak_memory 'peak memory of one process, restore'
}

# --- Systems ---------------------------------------------------------------------------------------

run_parts() { # directories of the system's data
  local part
  sample_disk "$@" &
  sql -c 'CREATE TABLE other (id int PRIMARY KEY, n int)' -c 'INSERT INTO other VALUES (1, 0)'
  for part in append copy count index analyze purge; do
    if wanted "$part"; then "part_$part"; fi
  done
}

finish() {
  stop_all
  figure 'peak disk of all three copies, MiB' "$(sort -n "$work/disk.$system" | tail -n1)"
  remove_data
}

measure_halcyon() {
  start_cluster
  pids=$(cluster_pids)
  run_parts "$data"
  if wanted backup; then
    step backup "$halcyon" backup create --router "$routers" --to "$work/backup"
    figure 'size of the backup, MiB' "$(du -sm "$work/backup" | cut -f1)"
  fi
  figure 'shards at the end' "$(shards | wc -l)"
  peak_memory 'peak memory of one process'
  if wanted backup; then restore_backup; fi
  finish
}

measure_postgres() {
  start_peer postgres
  pids=$(peer postgres pids)
  run_parts "$BENCH_WORK/postgres"
  finish
}

device_counters=/sys/dev/block/$(stat -c %Hd:%Ld "$work")/stat
[ -r "$device_counters" ] || fail "$work is not on a single block device: set BENCH_WORK to a directory on ext4 or XFS"
remove_data
check_disk
rm -f "$work"/{figures.tsv,disk.*}
head -c $((65521 * 360)) /dev/urandom | base64 -w 480 >"$work/payloads"
for_each_system "halcyon postgres"
awk -F'\t' -v OFS='\t' '
  { value[$1, $2] = $3; if (!($2 in seen)) { seen[$2] = 1; order[++count] = $2 } }
  END {
    for (i = 1; i <= count; i++) {
      h = value["halcyon", order[i]]; p = value["postgres", order[i]]
      print order[i], h, p, (h != "" && p > 0 ? sprintf("%.2f", h / p) : "")
    }
  }' "$work/figures.tsv" | table figure Halcyon PostgreSQL 'Halcyon ÷ PostgreSQL'
