#!/usr/bin/env bash
# compare-transfers.sh - transfers between accounts on Halcyon and on PostgreSQL 15 with two synchronous
# standbys, by the same load generator, one after the other, in one run. See `halcyon bench transfer --help` for
# what is sent.
#
# It starts three nodes and a router by `halcyon cluster start`, measures, stops them, does the same with
# PostgreSQL, and prints a table with the ratios and, from the router's metrics, how long the phases of
# commits took. Results are appended to $BENCH_WORK/transfers.jsonl. It fails if a sum of balances is wrong.
#
#   tools/bench/compare-transfers.sh
#   ROUNDS=3 tools/bench/compare-transfers.sh   # rounds alternate, the median is reported
#
# Environment: STEPS (of "one-shard across one-shot contended stepwise contended-lock"), ROUNDS (1), CLIENTS
# (32), WARM_UP (45; the JVMs need it) and DURATION (20) in seconds for Halcyon, PEER_WARM_UP (10), ACCOUNTS
# (100000), CONTENDED (10), NODES (3), ROUTERS (1), SHARDS (3), CLUSTER_FLAGS (more flags of `halcyon cluster
# start`), COMPILE (150: seconds of load for the JVMs' compilers before the first step), HALCYON (./halcyon),
# BENCH_WORK, SYSTEMS ("halcyon postgres"; either alone is possible).
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin transfers
steps=${STEPS:-one-shard across one-shot contended}
contended=${CONTENDED:-10}
run=$work/run.jsonl
phases=$work/phases.md

transfers() { # flags of the system, then of the step
  "$halcyon" bench transfer --accounts "${ACCOUNTS:-100000}" --clients "${CLIENTS:-32}" \
    --duration "${DURATION:-20}" --out "$run" "$@"
}

# The flags of a step, the same for all systems; those that a system already measured are empty.
flags() { # step
  case $1 in
    one-shard | across) ;;
    one-shot) echo "--mode one-shot" ;;
    stepwise) echo "--stepwise" ;;
    contended) echo "--contended $contended" ;;
    contended-lock) echo "--contended $contended --lock" ;;
    *) usage_error "unknown step $1" ;;
  esac
}

measure_halcyon() {
  local step pids more
  # shellcheck disable=SC2086 # several flags in one variable
  start_cluster --nodes "${NODES:-3}" --routers "${ROUTERS:-1}" --shards "${SHARDS:-3}" ${CLUSTER_FLAGS:-}
  pids=$(cluster_pids)
  [ "${COMPILE:-150}" -eq 0 ] ||
    "$halcyon" bench transfer --endpoints "$routers" --accounts "${ACCOUNTS:-100000}" \
      --clients "${CLIENTS:-32}" --warm-up 0 --duration "${COMPILE:-150}" >&2
  for step in $steps; do
    more=(--label "halcyon, ${SHARDS:-3} shards")
    [ "$step" != one-shard ] || more=(--label "halcyon, 1 shard" --anchor-hash-tag t)
    curl -fs "http://$http/metrics" >"$work/before.prom"
    # shellcheck disable=SC2046
    transfers --target halcyon --endpoints "$routers" --server-pids "$pids" \
      --warm-up "${WARM_UP:-45}" "${more[@]}" $(flags "$step")
    curl -fs "http://$http/metrics" >"$work/after.prom"
    {
      printf '\n%s, warm-up included:\n\n' "$step"
      summarize commits "$work/before.prom" "$work/after.prom"
    } | tee -a "$phases"
  done
  # What no transfer can beat: one write to one shard, and no read.
  "$halcyon" bench kv --router "$routers" --steps "put:${CLIENTS:-32}" \
    --server-pids "$pids" --warm-up "${WARM_UP:-45}" --duration "${DURATION:-20}"
}

measure_postgres() {
  local step interactive=
  start_peer postgres
  for step in $steps; do
    # It has no shards: one measurement stands for both.
    case $step in one-shard | across) [ -z "$interactive" ] || continue; interactive=1 ;; esac
    # shellcheck disable=SC2046
    transfers --target postgres --url "jdbc:$url" --server-pids "$(peer postgres pids)" --label postgres \
      --warm-up "${PEER_WARM_UP:-10}" $(flags "$step")
  done
}

for step in $steps; do flags "$step" >/dev/null; done
: >"$run"
: >"$phases"
for _ in $(seq "${ROUNDS:-1}"); do for_each_system "halcyon postgres"; done
cat "$run" >>"$BENCH_WORK/transfers.jsonl"
summarize ratios "$run" --base postgres
cat "$phases"
