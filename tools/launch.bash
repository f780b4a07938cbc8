# Finds a JDK, and builds a module's jar if it is missing or older than its sources. Sourced by ./overlay-node and the
# benchmark scripts. The caller sets $program (its name in messages), $home (the checkout), $module and $jar, and then
# calls `prepare`, which sets $jdk. If the caller also sets $with_agent, the Java agent is built as well.
# shellcheck disable=SC2154 # The caller sets these variables.

readonly NEEDED=25 AGENT_JAR=agent/target/dunlin-agent.jar

# In an empty environment, as under "env -i" or systemd, bash takes the home directory from the user's account.
[ -n "${HOME:-}" ] || { unset HOME && export HOME=~; }

fail() {
    echo "$program: $*" >&2
    exit 2
}

# Prints the feature release of the JDK or JRE at $1, or 0. Reading the release file avoids starting a JVM.
release_of() {
    local version=
    [ -x "$1/bin/java" ] || { echo 0; return; }
    [ -r "$1/release" ] && version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")
    [ -n "$version" ] || version=$("$1/bin/java" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p;T;q')
    echo "${version:-0}"
}

# Prints the home of the java in PATH, or nothing.
jdk_on_path() {
    local java
    java=$(command -v java) || return 0
    dirname "$(dirname "$(readlink -f "$java")")"
}

# Sets $jdk to the first JDK that is recent enough, and downloads one if there is none.
find_jdk() {
    local candidates=() candidate on_path
    [ -z "${JAVA25_HOME:-}" ] || candidates+=("$JAVA25_HOME")
    [ -z "${JAVA_HOME:-}" ] || candidates+=("$JAVA_HOME")
    on_path=$(jdk_on_path)
    [ -z "$on_path" ] || candidates+=("$on_path")
    candidates+=(/usr/lib/jvm/* /opt/* /opt/java/* "$HOME"/.jdks/* "$HOME"/.sdkman/candidates/java/*
        /Library/Java/JavaVirtualMachines/*/Contents/Home)
    for candidate in "${candidates[@]}"; do
        if [ -x "$candidate/bin/javac" ] && [ "$(release_of "$candidate")" -ge $NEEDED ]; then
            jdk=$(cd "$candidate" && pwd) # Maven runs in another directory.
            return
        fi
    done
    echo "$program: found no JDK $NEEDED or newer, so fetching one (to use your own, set JAVA25_HOME)" >&2
    jdk=$("$(dirname "${BASH_SOURCE[0]}")/fetch-jdk") || exit
}

require_maven() {
    command -v mvn >/dev/null || fail "the build needs Maven 3.10 or newer, and mvn is not in PATH: install it first"
}

# A hook that the caller may redefine.
after_build() { :; }

stale() {
    # The module examples has a copy of the jar that also contains the examples.
    [ -f "$jar" ] && [ -f "$home/$module/target/${jar##*/}" ] || return 0
    [ ! -e "$home/$module/target/.build-began" ] || return 0 # An interrupted build may have left a truncated jar.
    [ -z "${with_agent:-}" ] || [ -f "$home/$AGENT_JAR" ] || return 0
    local sources=("$home/pom.xml") other
    for other in "$home"/*/ "$home"/{adapters,orchestration,support}/*/ "$home"/{testing/testkit,tools/class-files}/; do
        case $module:$other in
            benchmarks:*/cli/ | benchmarks:*/examples/ | examples:*/benchmarks/) continue ;; # Not a dependency.
        esac
        sources+=("$other"pom.xml "$other"src/main)
    done
    [ -n "$(find "${sources[@]}" -newer "$jar" -type f -print -quit 2>/dev/null)" ]
}

# Copies Maven's output to the file $1, and prints a line for each module that Maven starts to build.
show_progress() {
    local line downloads=0 building='Building Dunlin: ([^ ].*) [0-9][^ ]* +(\[[0-9]+/[0-9]+\])'
    while IFS= read -r line; do
        printf '%s\n' "$line"
        if [[ $line =~ $building ]]; then
            echo "$program: ${BASH_REMATCH[2]} ${BASH_REMATCH[1]}" >&2
        elif [[ $line == *'Downloaded from '* ]] && ((++downloads % 100 == 0)); then
            echo "$program: downloaded $downloads files for the build" >&2
        fi
    done >"$1"
}

run_maven() (
    cd "$home" || exit
    JAVA_HOME=$jdk mvn -B -pl "$module${with_agent:+,agent}" -am package -DskipTests -Dmaven.source.skip 2>&1
)

build() {
    require_maven
    local began=$SECONDS stamp=$home/$module/target/.build-began log=$home/$module/target/.build.log
    echo "$program: building (about two minutes the first time, and again when sources change) ..." >&2
    touch "$stamp"
    rm -f "$jar" "$home/$module/target/${jar##*/}" # A truncated jar would fail the build that replaces it.
    [ -z "${with_agent:-}" ] || rm -f "$home/$AGENT_JAR"
    trap 'exit 130' INT # Maven handles Ctrl-C itself, so it would otherwise look like a failed build.
    if ! (set -o pipefail && run_maven | show_progress "$log"); then
        grep -v '^\[INFO\]' "$log" >&2 || true
        fail "the build failed; the full log is in $log"
    fi
    trap - INT
    touch -r "$stamp" "$jar" # A source that was edited during the build stays newer, so the next start rebuilds.
    rm "$stamp"
    after_build
    echo "$program: built in $((SECONDS - began)) s" >&2
}

# Sets $jdk, and ensures that $jar is up to date.
prepare() {
    local target=$home/$module/target
    find_jdk
    mkdir -p "$target" 2>/dev/null || true
    if command -v flock >/dev/null && [ -w "$target" ]; then
        # One process builds while the others wait. The check is inside the lock, because a jar that is still being
        # written looks up to date.
        exec 9>"$target/.build.lock"
        flock 9
        ! stale || build 9>&-
        exec 9>&-
    else
        ! stale || build
    fi
}
