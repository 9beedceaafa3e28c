#!/usr/bin/env bash
# scale-out.sh - the busiest node's CPU and the messages per operation at 3, 6 and 9 nodes, at one fixed rate.
#
# It runs `halcyon bench scale-out`, which starts its own clusters. Arguments go to that command; see --help.
#
#   bench/scale-out.sh
#   bench/scale-out.sh --nodes 3,12 --rate 5000
#
# Environment: HALCYON (./halcyon), BENCH_WORK.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# The client shares the machine with the servers, so it gets a small heap and the cheap compiler.
HALCYON_JAVA_OPTS="-Xmx256m -XX:TieredStopAtLevel=1" exec "$here/../../halcyon" bench scale-out \
  --launcher "${HALCYON:-$here/../../halcyon}" --work "${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}" "$@"
