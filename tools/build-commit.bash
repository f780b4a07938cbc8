# Builds an earlier commit once, into a cache outside the checkout. The caller sources launch.bash, sets $top to the
# checkout, and defines `produce DIRECTORY`, which runs in the commit's sources and puts what is to be kept in DIRECTORY.
# shellcheck disable=SC2154 # The caller sets these variables.

# Sets $built to the directory NAME-COMMIT in the cache's FOLDER, and fills it unless it is intact.
build_commit() { # FOLDER NAME COMMIT
    local cache name=$2 commit=$3
    cache=$(readlink -m "${XDG_CACHE_HOME:-$HOME/.cache}/dunlin/$1")
    built=$cache/$name-${commit:0:12}
    if ! is_built; then build_once; fi
}

is_built() {
    (cd "$built" && sha256sum --check --strict --status SHA256SUMS) 2>/dev/null
}

require_commit() {
    local problem="$name is built from commit $commit" shallow
    command -v git >/dev/null || fail "$problem, and git is not in PATH: apt-get install git"
    [ -e "$top/.git" ] || fail "$problem, and $top has no Git history: use a clone instead of a source archive"
    shallow=$(git -C "$top" rev-parse --is-shallow-repository)
    ! git -C "$top" cat-file -e "$commit^{commit}" 2>/dev/null || return 0
    [ "$shallow" = false ] || fail "$problem, which this shallow clone lacks: run git fetch --unshallow"
    fail "$problem, which this repository lacks: fetch the history of Dunlin's main branch"
}

package_modules() { # MODULES MAVEN_ARGUMENT...
    mkdir -p .mvn # Maven would otherwise look for its options in the parent directories.
    # CI would turn on the static checks, and the other variables belong to a Maven whose tests call this script.
    if ! env -u CI -u MAVEN_ARGS -u MAVEN_BASEDIR PATH="$jdk/bin:$PATH" mvn -B -pl "$@" -am package \
        -DskipTests -Dmaven.test.skip -Dmaven.source.skip -Dformat.skip </dev/null >"$built.log" 2>&1; then
        tail -n 30 "$built.log" >&2
        fail "the build of $name failed, with $(df -h --output=avail . | sed '1d; s/ //g') of disk space left; the full log is in $built.log"
    fi
    rm "$built.log"
}

build_once() (
    require_commit
    require_maven
    mkdir -p "$cache" || fail "cannot create the cache: set XDG_CACHE_HOME to a writable directory"
    # Maven inherits the lock, so if it outlives this script, the next build waits for it.
    exec 9>"$built.lock"
    flock --nonblock 9 || { echo "$program: waiting for another build of $name" >&2 && flock 9; }
    ! is_built || return 0

    echo "$program: building $name, which takes a minute or two once ..." >&2
    find_jdk
    export JAVA_HOME=$jdk
    began=$SECONDS
    work=$built.partial
    trap 'rm -rf "$work"' EXIT
    rm -rf "$work" "$built"
    mkdir -p "$work"/{source,built}
    cd "$work/source" || exit
    git -C "$top" -c core.autocrlf=false archive "$commit" | tar -x --no-same-owner --exclude='*.jar' 2>&1 | sed -n 1,3p >&2 ||
        fail "cannot export $name to $cache: if the disk is full, free some space or set XDG_CACHE_HOME"
    produce "$work/built"
    sums=$(cd "$work/built" && find . -type f -exec sha256sum {} +)
    echo "$sums" >"$work/built/SHA256SUMS"
    mv "$work/built" "$built"
    echo "$program: built $name in $((SECONDS - began)) s" >&2
)
