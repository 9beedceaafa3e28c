#!/usr/bin/env bash
# differential.sh [--seed N] [--queries N] [--router PORT] [--plans|--rules|--guards|--privileges|--triggers|--interleavings [--record]] - sends random statements to a PostgreSQL 15 and to
# Halcyon's SQL engine, and prints what is not answered alike. Exits with 1 if that has no known reason.
#
#   bench/differential.sh --seed 1 --queries 100000    # an engine in the test's process: 300 statements a second
#   bench/differential.sh --router 7432                # a running cluster, by way of a router's SQL port
#   bench/differential.sh --plans                      # queries over thousands of rows, for all plans: 30 a second
#   bench/differential.sh --rules                      # those and larger joins, with each optimizer rule on and off
#   bench/differential.sh --triggers                   # changes of tables with random triggers
#   bench/differential.sh --guards                     # expressions that fail for rows which the query removes
#   bench/differential.sh --privileges                 # statements and inquiries of roles with random grants
#   bench/differential.sh --interleavings --queries 500  # so many seeds of transactions that take turns; no --router
#
# Starts a PostgreSQL of its own on loopback, with nothing durable, and ends it. Needs Debian's postgresql-15,
# or PGBIN=directory of initdb and pg_ctl, and what a build needs. As root, the server runs as user postgres.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
bin=${PGBIN:-/usr/lib/postgresql/15/bin}
port=${PGPORT:-23941}
module=sql/engine
test=DifferentialTest
flags=()
while [ $# -gt 0 ]; do
  case $1 in
    --seed | --queries | --router) flags+=("-Dhalcyon.differential.${1#--}=${2:?$1 needs a number}"); shift 2 ;;
    --plans) test=PlansTest; shift ;;
    --rules) test=RuleEquivalenceTest; shift ;;
    --triggers) test=TriggeredChangesTest; shift ;;
    --guards) test=GuardsTest; shift ;;
    --privileges) test=PrivilegedStatementsTest; shift ;;
    --interleavings) module=tests/integration test=InterleavingsIT; shift ;;
    --record) flags+=(-Dhalcyon.differential.record=true -Dhalcyon.differential.queries=0); shift ;;
    *) sed -n '2,15s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
  esac
done
[ -x "$bin/initdb" ] || { echo "PostgreSQL 15 not found; on Debian: apt-get install postgresql-15" >&2; exit 1; }

work=$(mktemp -d)
as_postgres() {
  if [ "$(id -u)" = 0 ]; then
    (cd / && setpriv --reuid=postgres --regid=postgres --init-groups "$@")
  else
    (cd / && "$@")
  fi
}
stop() {
  as_postgres "$bin/pg_ctl" -s -w -m immediate -D "$work/data" stop || true
  rm -rf "$work"
}
trap stop EXIT
[ "$(id -u)" != 0 ] || chown postgres "$work"
# Texts compare by code points, and case is mapped for all of Unicode, as in Halcyon.
as_postgres "$bin/initdb" -D "$work/data" -U postgres -A trust --no-instructions --encoding=UTF8 \
  --lc-collate=C --lc-ctype=C.UTF-8 >/dev/null
as_postgres "$bin/pg_ctl" -s -w -D "$work/data" -l "$work/log" \
  -o "-p $port -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off -c jit=off" start

JAVA_HOME=$(./halcyon jdk)
export JAVA_HOME
failed=0
mvn -q -B -Dquick -pl "$module" -am test -Dtest="$test" -Dsurefire.failIfNoSpecifiedTests=false -Dhalcyon.excludedGroups= \
  -Dhalcyon.differential.postgres="$port" "${flags[@]}" || failed=1
if [ "$module" = sql/engine ]; then
  cat sql/engine/target/surefire-reports/io.halcyon.sql.*."$test"-output.txt
else
  grep -h '^Tests run' testkit/target/surefire-reports/*."$test".txt
fi
exit $failed
