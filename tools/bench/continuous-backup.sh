#!/usr/bin/env bash
# continuous-backup.sh - how far a continuous backup lags behind pgbench, on three nodes and a router.
#
# It then compares the backup with a full one, and restores a table from it.
#
# Environment: SCALE (5), CLIENTS (8), DURATION (60), HALCYON, BENCH_WORK. Needs pgbench.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
halcyon=${HALCYON:-$here/../../halcyon}
work=${BENCH_WORK:-${TMPDIR:-/tmp}/halcyon-bench}/continuous-backup
writer=

cluster() { "$halcyon" cluster "$@" --data "$work/cluster"; }

discard() {
  [ -z "$writer" ] || kill "$writer" || true
  [ ! -d "$work/cluster" ] || cluster stop >&2
  rm -rf "$work"
}

trap discard EXIT
discard
mkdir -p "$work"
cluster start --nodes 3 --routers 1 --shards 3 >&2
status=$(cluster status -o json)
router=--router=$(sed -n 's/.*"address": *"\([^"]*\)", *"postgres": *".*/\1/p' <<<"$status")
url=postgresql://halcyon@$(sed -n 's/.*"postgres": *"\([^"]*\)".*/\1/p' <<<"$status")/halcyon

"$halcyon" backup continuous "$router" --in "$work/continuous" --rounds 1 >&2
"$halcyon" backup continuous "$router" --in "$work/continuous" -o json >"$work/rounds" &
writer=$!
pgbench -i -q -s "${SCALE:-5}" "$url" >&2
pgbench -n -c "${CLIENTS:-8}" -T "${DURATION:-60}" --max-tries 0 "$url" | grep '^tps'
kill "$writer"
wait "$writer" || true
writer=
sed -n 's/.*"lag_millis":\([0-9]*\).*/\1/p' "$work/rounds" | sort -n | awk '
  { lag[NR] = $1 / 1000 }
  END { printf "peak lag of %d rounds: median %.1f s, worst %.1f s\n", NR, lag[int((NR + 1) / 2)], lag[NR] }'

"$halcyon" backup create "$router" --to "$work/full" >&2
"$halcyon" backup continuous "$router" --in "$work/continuous" --rounds 1 >&2
"$halcyon" backup verify "$work/continuous" --against "$work/full"
"$halcyon" restore "$router" --from "$work/continuous" --table pgbench_accounts --as restored
