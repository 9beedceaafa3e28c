#!/usr/bin/env bash
# figures.sh - the README's SQL figures: colocated and spread tables on three shards, as ratios to PostgreSQL 15 with a
# synchronous standby, in one run. docs/reference/benchmarks.md has the method.
#
#   tools/bench/figures.sh                              every part
#   DURATION=20 WARM_UP=40 tools/bench/figures.sh tpcc sysbench
#
# Parts: short (point index update insert tpcb, which may also be named singly), tpcc, sysbench, tpch, failover.
# Environment: that of compare-sql.sh, which does the work. DURATION and WARM_UP also apply to TPC-C here.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
steps=()
for part in ${*:-short tpcc sysbench tpch failover}; do
  if [ "$part" = short ]; then steps+=(point index update insert tpcb); else steps+=("$part"); fi
done
export STEPS=${steps[*]} SHARDS=${SHARDS:-3-colocated+spread}
export DURATION=${DURATION:-30} WARM_UP=${WARM_UP:-60}
export TPCC_DURATION=${TPCC_DURATION:-$DURATION} TPCC_WARM_UP=${TPCC_WARM_UP:-$WARM_UP}
export TPCC_OPTIONS="--isolation read-committed ${TPCC_OPTIONS:---warehouses 2 --terminals 8}"
export TPCC_CACHED=${TPCC_CACHED-item}
exec "$bench/compare-sql.sh"
