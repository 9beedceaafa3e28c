#!/usr/bin/env bash
# Records what later builds must stay compatible with: record-release.sh VERSION [BUILT SOURCE TREE]
set -euo pipefail
version=${1:?usage: record-release.sh VERSION [BUILT SOURCE TREE]}
root=$(cd "$(dirname "$0")/../.." && pwd)
tree=$(cd "${2:-$root}" && pwd)
lib=$tree/tools/cli/target/lib
bin=$("$root/halcyon" jdk)/bin
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

pack() { "$bin/jar" --create --no-manifest --date=2000-01-01T00:00:00Z --file "$@"; }

# The protobuf declarations, for ReleasedProtocolTest.
"$bin/java" -cp "$lib/*" "$root/proto/src/test/java/io/halcyon/proto/Declarations.java" \
  "$tree/proto/target/classes" "$root/proto/src/test/resources/released/$version.txt"

# The classes that the user manual shows, and what their calls take and return, before relocation, for ReleasedApiTest.
for module in clients/{java,testkit,testcontainers} lib/{core,rpc}; do
  cp -R "$tree/$module/target/classes/io" .
done
classes=$(find io -name '*.class' | sort | grep -E '^io/halcyon/((client|testkit|testcontainers|core/failure)/[^/]+|(core/hlc/HlcTimestamp|core/id/RequestId|rpc/(Endpoints|GrpcSecurity)|rpc/tls/(Tls|PemFiles|Login))[$.].*)$' | grep -vE '[$][0-9]|package-info|/(ClusterPorts|ClusterSpec|ClusterTls|HalcyonExtension|LinkDelay|LinkGate|InvariantViolation|SqlState)[$.]')
# shellcheck disable=SC2086 # one class a word
pack "$root/tests/architecture/src/test/resources/released-api/$version.jar" $classes

# A compiled program, for PackagedJarsCheck; two if the order of the jars changes the result.
programs=$root/tools/cli/src/test/resources/released-programs
for first in client rpc; do
  "$bin/javac" -proc:none -cp "$(echo "$lib/$first"-[0-9]*.jar):$lib/*" -d "$first" "$programs/Program.java"
done
pack "$programs/$version.jar" -C client Program.class
cmp -s client/Program.class rpc/Program.class || pack "$programs/$version-rpc-first.jar" -C rpc Program.class
