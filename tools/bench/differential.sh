#!/usr/bin/env bash
# differential.sh [--seed N] [--queries N] [--router PORT] [KIND [--record]] - sends random statements to PostgreSQL 15
# and to Halcyon's SQL engine, and prints the differences. Exits with 1 if that has no known reason.
#
#   tools/bench/differential.sh --seed 1 --queries 100000    # an engine in the test's process: 300 statements a second
#   tools/bench/differential.sh --router 7432                # a running cluster, by way of a router's SQL port
#   tools/bench/differential.sh --plans                      # queries over thousands of rows, for all plans: 30 a second
#   tools/bench/differential.sh --rules                      # those and larger joins, with each optimizer rule on and off
#   tools/bench/differential.sh --triggers                   # changes of tables with random triggers
#   tools/bench/differential.sh --guards                     # expressions that fail for rows which the query removes
#   tools/bench/differential.sh --privileges                 # statements and inquiries of roles with random grants
#   tools/bench/differential.sh --interleavings --queries 500  # so many seeds of transactions that take turns; no --router
#
# Starts a PostgreSQL of its own on loopback, with nothing durable, and ends it. Needs Debian's postgresql-15,
# or PGBIN=directory of initdb and pg_ctl, and what a build needs. As root, the server runs as user postgres.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cd "$root"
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
    --interleavings) module=tests/cluster test=InterleavingsTest; shift ;;
    --record) flags+=(-Dhalcyon.differential.record=true -Dhalcyon.differential.queries=0); shift ;;
    *) sed -n '2,15s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
  esac
done

export POSTGRES_PORT=${PGPORT:-23941}
begin differential
BENCH_WORK=$work
start_peer postgres --reference

JAVA_HOME=$(./halcyon jdk)
export JAVA_HOME
failed=0
mvn -q -B -Dquick -pl "$module" -am test -Dtest="$test" -Dsurefire.failIfNoSpecifiedTests=false -Dhalcyon.excludedGroups= \
  -Dhalcyon.differential.postgres="$POSTGRES_PORT" "${flags[@]}" || failed=1
if [ "$module" = sql/engine ]; then
  cat sql/engine/target/surefire-reports/io.halcyon.sql.*."$test"-output.txt
else
  grep -h '^Tests run' "$module"/target/surefire-reports/*."$test".txt
fi
exit $failed
