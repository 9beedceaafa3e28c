#!/usr/bin/env bash
# statistics.sh - the throughput that counting for the pg_stat views costs.
#
# Two routers serve the same three nodes, one with router.sql.statistics=false. pgbench alternates between them in
# short rounds, because the machine's speed drifts by more than the cost.
#
# Environment, with times in seconds: STEPS ("point update", from bench/sql), CLIENTS (32), WARM_UP (120, for each step
# and router), ROUNDS (41), DURATION (2), PORT (17432; the next one is used too), HALCYON, BENCH_WORK.
# Needs psql and pgbench.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
halcyon=${HALCYON:-$here/../halcyon}
work=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}/statistics
on=${PORT:-17432}
off=$((on + 1))
routers=()

cluster() { "$halcyon" cluster "$@" --data "$work/cluster"; }
url() { echo "postgresql://halcyon@127.0.0.1:$1/halcyon"; }

discard() {
  [ "${#routers[@]}" = 0 ] || { kill "${routers[@]}" && wait; } || true
  [ ! -d "$work/cluster" ] || cluster stop >&2
  rm -rf "$work"
}

start_router() { # port statistics
  local end=$((SECONDS + 60))
  "$halcyon" router --router.contacts="$node" --router.sql.statistics="$2" --router.listen.postgres-port="$1" \
    --router.listen.grpc-port=0 --router.listen.http-port=0 >"$work/$1.log" 2>&1 &
  routers+=($!)
  until psql -Xq "$(url "$1")" -c 'SELECT 1' >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { cat "$work/$1.log" >&2 && return 1; }
    sleep 1
  done
}

rate() { # port seconds
  pgbench "$(url "$1")" -n -M prepared -c "${CLIENTS:-32}" --max-tries 100 -T "$2" -f "$here/sql/$step.sql" |
    awk '/^tps/ { print $3 }'
}

rounds() { # prints the ratio and both rates of each round
  local round port order=("$on" "$off") rates=()
  for ((round = 0; round < ${ROUNDS:-41}; round++)); do
    for port in "${order[@]}"; do rates[port]=$(rate "$port" "${DURATION:-2}"); done
    awk '{ print $1 / $2, $0 }' <<<"${rates[on]} ${rates[off]}"
    order=("${order[1]}" "${order[0]}")
  done
}

trap discard EXIT
discard
mkdir -p "$work"
cluster start >&2
node=$(cluster status -o json | grep -o '"address": *"[^"]*' | sed -n '1s/.*"//p')
start_router "$on" true
start_router "$off" false
psql -Xq "$(url "$on")" -v ON_ERROR_STOP=1 -f "$here/sql/schema.sql"
for step in ${STEPS:-point update}; do
  for port in "$on" "$off"; do rate "$port" "${WARM_UP:-120}" >/dev/null; done
  rounds | sort -g | awk -v step="$step" '
    { ratio[NR] = $1; on += $2; off += $3 }
    END {
      printf "%s: %.0f/s with statistics, %.0f/s without; median ratio %.3f, quartiles %.3f and %.3f\n", step,
        on / NR, off / NR, ratio[int((NR + 1) / 2)], ratio[int((NR + 3) / 4)], ratio[int((3 * NR + 3) / 4)]
    }'
done
