#!/usr/bin/env bash
# statistics.sh - the throughput that counting for the pg_stat views costs.
#
# Three routers serve the same three nodes, two with router.sql.statistics=false. The ratio between those two is the
# control: it shows how much equal JVMs differ. pgbench takes them in turn, in short rounds, because the machine's speed
# drifts by more than the cost. A fourth router loads the data, so that all three have run the same code.
#
# Environment: STEPS ("point update", from bench/sql), CLIENTS (32), WARM_UP (120 seconds, for each step and router),
# ROUNDS (41), DURATION (2 seconds), PORT (17432; the next two are used too), HALCYON, BENCH_WORK.
# Needs psql and pgbench.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
halcyon=${HALCYON:-$here/../../halcyon}
work=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}/statistics
on=${PORT:-17432}
off=$((on + 1))
control=$((on + 2))
duration=${DURATION:-2}

cluster() { "$halcyon" cluster "$@" --data "$work/cluster"; }
first() { cluster status -o json | grep -o "\"$1\": *\"[^\"][^\"]*" | sed -n '1s/.*"//p'; }
url() { echo "postgresql://halcyon@127.0.0.1:$1/halcyon"; }

discard() {
  local pid
  for pid in $(jobs -pr); do kill "$pid"; done
  wait
  [ ! -d "$work/cluster" ] || cluster stop >&2
  rm -rf "$work"
}

start_router() { # port statistics
  local end=$((SECONDS + 60))
  "$halcyon" router --router.contacts="$node" --router.sql.statistics="$2" --router.listen.postgres-port="$1" \
    --router.listen.grpc-port=0 --router.listen.http-port=0 >"$work/$1.log" 2>&1 &
  until psql -Xq "$(url "$1")" -c 'SELECT 1' >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { cat "$work/$1.log" >&2 && return 1; }
    sleep 1
  done
}

rate() { # port
  pgbench "$(url "$1")" -n -M prepared -c "${CLIENTS:-32}" --max-tries 100 -T "$duration" -f "$here/sql/$step.sql" |
    awk '/^tps/ { print $3 }'
}

rounds() { # count; prints the three rates of each round
  local round port order=("$on" "$off" "$control") rates=()
  for ((round = 0; round < $1; round++)); do
    for port in "${order[@]}"; do rates[port]=$(rate "$port"); done
    echo "${rates[on]} ${rates[off]} ${rates[control]}"
    order=("${order[@]:1}" "${order[0]}")
  done
}

report() { # label numerator denominator, both as awk expressions over a round
  awk "{ print ($2) / ($3), $2, $3 }" "$work/rounds" | sort -g | awk -v label="$step, $1" '
    { ratio[NR] = $1; a += $2; b += $3 }
    END {
      printf "%s: %.0f/s against %.0f/s; median ratio %.3f, quartiles %.3f and %.3f\n", label,
        a / NR, b / NR, ratio[int((NR + 1) / 2)], ratio[int((NR + 3) / 4)], ratio[int((3 * NR + 3) / 4)]
    }'
}

trap discard EXIT
discard
mkdir -p "$work"
cluster start >&2
psql -Xq "postgresql://halcyon@$(first postgres)/halcyon" -v ON_ERROR_STOP=1 -f "$here/sql/schema.sql"
node=$(first address)
start_router "$on" true
start_router "$off" false
start_router "$control" false
for step in ${STEPS:-point update}; do
  rounds $((${WARM_UP:-120} / duration)) >/dev/null
  rounds "${ROUNDS:-41}" >"$work/rounds"
  report 'with statistics against without' "\$1" "(\$2 + \$3) / 2"
  report control "\$3" "\$2"
done
