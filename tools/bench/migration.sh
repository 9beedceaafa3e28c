#!/usr/bin/env bash
# migration.sh - `halcyon migrate` from a PostgreSQL under pgbench's TPC-B at a fixed rate. Prints the time of the
# start, the rate that PostgreSQL reached, the lag, and for how long a cutover and a rollback stop the writes.
# The lag is the age of the last applied commit, sampled each second.
# Exits with 3 if the rate is missed by 5 %, the lag reaches 5 s, or the cutover stops the writes for 10 s.
#
# Environment: RATE (500), SCALE (10: a million rows), CLIENTS (8), WARM_UP (15) and DURATION (45) in seconds,
# HALCYON (./halcyon), BENCH_WORK. Needs psql, pg_dump, pgbench and what peers/postgres.sh needs.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin migration
rate=${RATE:-500}

field() { sed -n "s/.*\"$1\": *\([0-9]*\).*/\1/p"; }
migrate() { "$halcyon" migrate "$@" -o json; }

start_cluster --shards 3
export HALCYON_MIGRATE_TARGET=${url/\/halcyon\?//shop?}
start_peer postgres --reference
sql -c 'create database shop'
url=${url/\/postgres\?//shop?}
export HALCYON_MIGRATE_SOURCE=$url
pgbench "$url" -q -i -s "${SCALE:-10}"
sql -c 'alter table pgbench_history replica identity full'

# The cutover ends this load with an error.
pgbench "$url" -n -M prepared -c "${CLIENTS:-8}" -R "$rate" -T 7200 >"$work/pgbench.log" 2>&1 &
began=$SECONDS
migrate start >&2
start_seconds=$((SECONDS - began))
sleep "${WARM_UP:-15}"

began=$SECONDS
from=$(sql -c 'select localtimestamp')
while ((SECONDS - began < ${DURATION:-45})); do
  psql "$HALCYON_MIGRATE_TARGET" -XAt -c 'select (lag_seconds * 1000)::int from halcyon_subscriptions'
  sleep 1
done >"$work/lag.txt"
reached=$(sql -c "select round(count(*) / extract(epoch from localtimestamp - '$from'))
  from pgbench_history where mtime >= '$from'")
lag_max=$(sort -g "$work/lag.txt" | tail -1)
# A cutover fails if the lag is too high, which would hide these figures.
echo "start: $start_seconds s; $reached transactions a second; greatest lag: ${lag_max:?no lag was reported} ms" >&2

began=$(date +%s%3N)
cutover=$(migrate cutover | field writes_stopped_millis)
command=$(($(date +%s%3N) - began))
rollback=$(migrate rollback | field writes_stopped_millis)
migrate abandon >&2

printf '%s\t%s\n' 'start, s' "$start_seconds" 'transactions a second' "$reached" \
  'median lag, ms' "$(median <"$work/lag.txt")" 'greatest lag, ms' "$lag_max" 'cutover command, ms' "$command" \
  'writes stopped by the cutover, ms' "$cutover" 'writes stopped by the rollback, ms' "$rollback" | table measure value
((reached * 100 >= rate * 95 && lag_max < 5000 && cutover < 10000)) || exit 3
