#!/usr/bin/env bash
# Records the API of a release for ReleasedApiTest: record-api.sh [DIRECTORY OF ITS JARS]
set -euo pipefail
cd "$(dirname "$0")/.."
jar=$(./halcyon jdk)/bin/jar
lib=$(cd "${1:-cli/target/lib}" && pwd)
out=$PWD/testkit/src/test/resources/released-api.jar
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
for module in client testkit core rpc node router; do "$jar" xf "$lib/$module"-[0-9]*.jar; done
# The two packages, and what their signatures expose.
classes=$(find io -name '*.class' | sort | grep -E '^io/halcyon/((client|testkit|core/failure)/[^/]+|(core/hlc/HlcTimestamp|core/id/RequestId|rpc/Endpoints|rpc/tls/(Tls|PemFiles|Login)|node/NodeConfig|router/RouterConfig)[$.].*)$' | grep -vE '[$][0-9]|package-info')
# shellcheck disable=SC2086 # one class a word
"$jar" --create --no-manifest --date=2000-01-01T00:00:00Z --file "$out" $classes
