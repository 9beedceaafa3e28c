#!/usr/bin/env bash
# statistics.sh - what counting for the pg_stat views costs.
#
# `halcyon bench compare` runs closed loops on two clusters of one build, the baseline with
# router.sql.statistics=false. A second run, with both off, is the control: it shows how much equal JVMs differ.
# Arguments go to that command.
#
# Environment: STEPS ("point update"), CLIENTS (32), WARM_UP (120 seconds for each step), ROUNDS (41), DURATION
# (2 seconds), HALCYON, BENCH_WORK.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
steps=${STEPS:-point update}

for statistics in true false; do
  echo "== statistics=false against statistics=$statistics"
  "$root/halcyon" bench compare --baseline "$halcyon" --candidate "$halcyon" --work "$BENCH_WORK" \
    --baseline-set router.sql.statistics=false --candidate-set router.sql.statistics=$statistics \
    --workloads "${steps// /,}" --shards 1 --clients "${CLIENTS:-32}" --rate 0 --max-ratio Infinity \
    --warm-up "${WARM_UP:-120}" --rounds "${ROUNDS:-41}" --seconds "${DURATION:-2}" "$@"
done
