#!/usr/bin/env bash
# Runs the published tests of Apache Curator and ZooKeeper against this build, which must be up to date. See README.md.
#
#   run.sh [--all | CLASS[#METHOD] ...]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
program=$here/../../dist/ecosystem/published/run.js
work=${WORK:-${TMPDIR:-/tmp}/corral-published-tests}

mkdir -p "$work"
run=$(mktemp -d "$work/run-XXXXXX")
mkdir "$run/tmp" "$run/classes"
if [ ! "$work/classpath" -nt "$here/pom.xml" ]; then
  mvn -q -B -f "$here/pom.xml" dependency:build-classpath -Dmdep.outputFile="$work/classpath"
fi
CLASSPATH=$(cat "$work/classpath")
export CLASSPATH
# For other suites, which find this version by CORRAL_ZOOKEEPER_JARS.
mkdir -p "$work/jars"
tr ':' '\n' <"$work/classpath" | xargs ln -sf -t "$work/jars"
find "$here/java" -name '*.java' -exec javac -nowarn -proc:none -d "$run/classes" {} +

# A network and a process table of their own: no port is taken, and no process outlives the run. Some tests want an address beside
# loopback; the bridge has one and leads nowhere.
exec unshare --net --pid --fork --kill-child --mount-proc bash -c '
  ip link set lo up && ip link add b0 type bridge && ip address add 192.0.2.1/24 dev b0 && ip link set b0 up
  exec node "$@"' bash "$program" "$run" "$@"
