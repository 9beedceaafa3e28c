#!/usr/bin/env bash
# scale-out.sh - what a SQL transaction costs the busiest of 3, 6 and 9 nodes.
#
# It runs `run scale-out`, which starts its own clusters. Arguments go to that command; see --help.
#
#   tools/bench/scale-out.sh
#   tools/bench/scale-out.sh --nodes 3,12 --suites sql
#   tools/bench/scale-out.sh --suites sql,rates --jvm=-XX:TieredStopAtLevel=1
#
# Environment: HALCYON (./halcyon), BENCH_WORK.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# The client shares the machine with the servers, so it gets a small heap and the cheap compiler.
HALCYON_JAVA_OPTS="-Xmx256m -XX:TieredStopAtLevel=1" exec "$bench/run" scale-out \
  --launcher "$halcyon" --work "$BENCH_WORK" "$@"
