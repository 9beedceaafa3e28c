#!/usr/bin/env bash
# Copies the npm projects of src/test/node to target/node, and installs their dependencies if the
# lock files have changed. Needs Node.js 26 or later.
set -euo pipefail
cd "$(dirname "$0")"

mkdir -p target
cp -R src/test/node target/
for project in "$PWD/target/node" "$PWD/target/node/postgraphile4"; do
  cd "$project"
  if ! cmp -s package-lock.json node_modules/.installed; then
    npm ci --engine-strict --ignore-scripts --no-audit --no-fund --loglevel=error
    cp package-lock.json node_modules/.installed
  fi
done
