#!/usr/bin/env bash
# Runs the installed Maven with the given arguments, after finding or downloading the JDK that the build needs.
set -euo pipefail

program=mvnw
. "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/tools/launch.bash"

require_maven
find_jdk
JAVA_HOME=$jdk exec mvn "$@"
