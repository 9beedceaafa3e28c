#!/usr/bin/env bash
# Makes a Debian or Ubuntu machine ready to run Halcyon in containers, without any registry of images:
# an engine that runs, a base image from the distribution's own packages and the JDK that is here, and
# the image of both servers. What is there already stays as it is; the last image is built again.
#
#   deploy/docker/prepare-debian.sh         everything; then: ./halcyon chaos --backend containers
#   deploy/docker/prepare-debian.sh base    engine and base image only, which is what the chaos tests need
#
# Needs root or sudo, which it calls itself, and a JDK 25. BASE_IMAGE and IMAGE name the images: halcyon-base, halcyon.
set -euo pipefail
cd "$(dirname "$0")/../.."

base=${BASE_IMAGE:-halcyon-base}
image=${IMAGE:-halcyon}
engine_log=/var/log/dockerd.log
engine_pid=/var/run/docker.pid
engine_seconds_max=60

say() { printf 'prepare: %s\n' "$*" >&2; }
die() {
  say "$@"
  exit 1
}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

install() {
  say "installing $*"
  as_root apt-get update -qq >&2 || say "the lists of packages could not be renewed; trying with the old ones"
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >&2 ||
    die "cannot install $*: see above"
}

engine_answers() { as_root docker info >/dev/null 2>&1; }

start_engine() {
  if [ -d /run/systemd/system ]; then
    as_root systemctl start docker || die "the engine does not start: journalctl -u docker"
  else
    # Without an init system. The file of an engine that was killed would keep the next from starting.
    if [ -f "$engine_pid" ] && ! grep -qs dockerd "/proc/$(cat "$engine_pid")/comm"; then
      as_root rm -f "$engine_pid"
    fi
    as_root sh -c "setsid dockerd >$engine_log 2>&1 </dev/null &"
  fi
  local started=$SECONDS
  until engine_answers; do
    [ $((SECONDS - started)) -lt $engine_seconds_max ] ||
      die "the engine does not answer after $engine_seconds_max s: see $engine_log or journalctl -u docker"
    sleep 0.5
  done
}

prepare_engine() {
  if engine_answers; then
    say "the engine runs"
    return
  fi
  command -v dockerd >/dev/null || [ -x /usr/sbin/dockerd ] || install docker.io
  # A package of its own from Debian 13 on.
  command -v docker >/dev/null || install docker-cli
  say "starting the engine"
  start_engine
}

prepare_base() {
  if as_root docker image inspect "$base" >/dev/null 2>&1; then
    say "the base image $base is there"
    return
  fi
  local jdk suite directory modules
  jdk=$(./halcyon jdk) || die "the base image takes its Java from a JDK 25 on this machine: see above"
  suite=$(. /etc/os-release && printf '%s' "${VERSION_CODENAME:-}")
  [ -n "$suite" ] || die "/etc/os-release names no release whose packages could be taken"
  command -v mmdebstrap >/dev/null || install mmdebstrap
  directory=$(mktemp -d)
  # shellcheck disable=SC2064 # the directory is known now
  trap "rm -rf '$directory'" EXIT
  # What a runtime has: all but the tools that make programs.
  modules=$("$jdk/bin/java" --list-modules | sed 's/@.*//' |
    grep -vE '^jdk\.(compiler|editpad|internal\.ed|jartool|javadoc|jconsole|jdeps|jlink|jpackage|jshell)$' | paste -sd,)
  say "making the base image $base from $suite and $jdk (about a minute)"
  mkdir -p "$directory/opt/java"
  "$jdk/bin/jlink" --strip-debug --no-header-files --no-man-pages --generate-cds-archive \
    --output "$directory/opt/java/openjdk" \
    --add-modules "$modules" ||
    die "jlink could not make a Java runtime from $jdk"
  as_root mmdebstrap --quiet --variant=essential --include=libstdc++6,passwd "$suite" "$directory/base.tar" ||
    die "mmdebstrap could not fetch the packages of $suite"
  as_root tar --append --file="$directory/base.tar" --owner=0 --group=0 --directory="$directory" ./opt/java
  as_root docker import --change 'ENV JAVA_HOME=/opt/java/openjdk' \
    --change 'ENV PATH=/opt/java/openjdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' \
    "$directory/base.tar" "$base" >/dev/null || die "the engine refuses the base image"
}

image_id() { as_root docker image inspect --format '{{.Id}}' "$image" 2>/dev/null || true; }

prepare_image() {
  local built=tools/cli/target/lib/.complete
  if [ ! -f $built ] ||
    [ -n "$(find pom.xml ./*/pom.xml ./*/src/main sql/*/pom.xml sql/*/src/main -type f -newer $built -print -quit)" ]; then
    ./halcyon build || die "Halcyon could not be built: see above"
  fi
  local before
  before=$(image_id)
  say "building the image $image"
  as_root docker build --quiet --build-arg "BASE_IMAGE=$base" -f deploy/docker/Dockerfile -t "$image" . >/dev/null ||
    die "the image could not be built: see above"
  # Without its name the one before would only take room.
  if [ -n "$before" ] && [ "$before" != "$(image_id)" ]; then
    as_root docker rmi "$before" >/dev/null || say "the image before is in use and stays: $before"
  fi
  say "ready: $(as_root docker run --rm "$image" version | head -n1). Try: ./halcyon chaos --backend containers"
}

command -v apt-get >/dev/null || die "this is for Debian and Ubuntu; elsewhere install Docker, then see deploy/docker/README.md"
[ "$(id -u)" = 0 ] || command -v sudo >/dev/null || die "run it as root: there is no sudo here"
case ${1:-all} in
  all)
    prepare_engine
    prepare_base
    prepare_image
    ;;
  base)
    prepare_engine
    prepare_base
    say "ready: base image $base"
    ;;
  *) die "unknown: $1; there are base and all" ;;
esac
