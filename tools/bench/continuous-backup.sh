#!/usr/bin/env bash
# continuous-backup.sh - how far a continuous backup lags behind pgbench, on three nodes and a router.
#
# It then compares the backup with a full one, and restores a table from it.
#
# Environment: SCALE (5), CLIENTS (8), DURATION (60), HALCYON, BENCH_WORK. Needs pgbench.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
begin continuous-backup
rm -rf "$work/continuous" "$work/full"
start_cluster --shards 3
router=--router=$routers

"$halcyon" backup continuous "$router" --in "$work/continuous" --rounds 1 >&2
"$halcyon" backup continuous "$router" --in "$work/continuous" -o json >"$work/rounds" &
pgbench -i -q -s "${SCALE:-5}" "$url" >&2
rate=$(run_pgbench "${DURATION:-60}" -c "${CLIENTS:-8}" --max-tries 0 | cut -d' ' -f1)
stop_jobs
sed -n 's/.*"lag_millis":\([0-9]*\).*/\1/p' "$work/rounds" | sort -n >"$work/lags"
printf '%.0f\t%d\t%s\t%s\n' "$rate" "$(wc -l <"$work/lags")" "$(median <"$work/lags")" "$(tail -n1 "$work/lags")" |
  table transactions/s rounds "median of the rounds' peak lag, ms" 'worst, ms'

"$halcyon" backup create "$router" --to "$work/full" >&2
"$halcyon" backup continuous "$router" --in "$work/continuous" --rounds 1 >&2
"$halcyon" backup verify "$work/continuous" --against "$work/full"
"$halcyon" restore "$router" --from "$work/continuous" --table pgbench_accounts --as restored
stop_cluster
rm -rf "$work"
