#!/usr/bin/env bash
# compare-sql.sh - short SQL statements on Halcyon and on PostgreSQL 15 with two synchronous standbys, by pgbench with
# prepared statements, one after the other, in one run. The statements are in bench/sql; `tpcb` is pgbench's own.
#
#   bench/compare-sql.sh
#   STEPS="point update" SYSTEMS=halcyon bench/compare-sql.sh
#   SUITE=application bench/compare-sql.sh      what ORMs send, from bench/sql/application
#
# Environment: STEPS, CLIENTS (32), WARM_UP (30; PostgreSQL gets 3) and DURATION (10) in seconds, SCALE of tpcb (10),
# COMPILE (180: seconds of mixed load for the JVMs' compilers before the first step), HALCYON (./halcyon), BENCH_WORK,
# SHARDS (3), SYSTEMS ("halcyon postgres"). Needs psql and pgbench.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
halcyon=${HALCYON:-$here/../halcyon}
work=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}
export BENCH_WORK=$work
data=$work/sql-cluster
mkdir -p "$work"
case ${SUITE:-} in
  "") steps="point index update insert transfer tpcb" ;;
  application) steps="serial comment queue page keyset max subquery or" ;;
  *) echo "SUITE is empty or application, not $SUITE" >&2; exit 2 ;;
esac
scripts=$here/sql/${SUITE:-}
mix=()
for step in $steps; do [ "$step" = tpcb ] || mix+=(-f "$scripts/$step.sql"); done

stop_all() {
  "$here/peers/postgres.sh" stop
  [ ! -d "$data" ] || "$halcyon" cluster stop --data "$data" >&2
}
trap stop_all EXIT

rate() { # url step seconds; prints transactions a second and how many failed
  local script=(-f "$scripts/$2.sql")
  [ "$2" != tpcb ] || script=(-b tpcb-like)
  pgbench "$1" -n -M prepared -c "${CLIENTS:-32}" -T "$3" --max-tries 100 "${script[@]}" |
    awk '/^number of failed/ { failed = $5 } /^tps/ { print $3, failed }'
}

measure() { # url seconds-of-warm-up seconds-for-compilers
  psql "$1" -Xq -v ON_ERROR_STOP=1 -f "$scripts/schema.sql"
  [ "$3" = 0 ] || pgbench "$1" -n -M prepared -c "${CLIENTS:-32}" -T "$3" -P 30 --max-tries 100 "${mix[@]}" >/dev/null
  local result
  for step in ${STEPS:-$steps}; do
    [ "$step" != tpcb ] || pgbench "$1" -q -i -s "${SCALE:-10}"
    rate "$1" "$step" "$2" >/dev/null
    result=$(rate "$1" "$step" "${DURATION:-10}")
    echo "$system $step $result" | tee -a "$work/sql.txt" >&2
  done
  stop_all
}

measure_halcyon() {
  rm -rf "$data"
  "$halcyon" cluster start --shards "${SHARDS:-3}" --data "$data" >&2
  measure postgresql://halcyon@127.0.0.1:7432/halcyon "${WARM_UP:-30}" "${COMPILE:-180}"
}

measure_postgres() {
  "$here/peers/postgres.sh" start
  measure postgresql://postgres@127.0.0.1:23931/postgres 3 0
}

rm -f "$work/sql.txt"
for system in ${SYSTEMS:-halcyon postgres}; do "measure_$system"; done
awk '
  { rate[$1, $2] = $3; if (!($2 in failed)) order[++count] = $2; failed[$2] += $4 }
  END {
    print "| step | Halcyon/s | PostgreSQL/s | ratio | failed |"
    print "|---|---|---|---|---|"
    for (i = 1; i <= count; i++) {
      step = order[i]; h = rate["halcyon", step]; p = rate["postgres", step]
      printf "| %s | %d | %d | %s | %d |\n", step, h, p, h && p ? sprintf("%.2f", h / p) : "", failed[step]
    }
  }' "$work/sql.txt"
