# Downloads Eclipse Temurin through Adoptium's API. Sourced by tools/fetch-jdk, and tested by tools/test-fetch-jdk.
#
# 1. The API redirects a request for the latest release to the URL of one archive. It is asked only once, so a release
#    that appears meanwhile cannot separate the archive from its checksum.
# 2. The checksum is at that URL plus ".sha256.txt". Both URLs may redirect again.
# 3. The archive is unpacked only if it has that checksum.
#
# The URLs are described in docs/cookbook.adoc of https://github.com/adoptium/api.adoptium.net.
# shellcheck disable=SC2154 # The caller sets $version, $target and $jdk.

readonly ADOPTIUM_URL=${DUNLIN_ADOPTIUM_URL:-https://api.adoptium.net} STALL_SECONDS=30 MAX_REDIRECTS=10

# Sets $platform and $client, or fails if this system cannot use the source.
prepare_adoptium() {
    local system=linux needed remedy="install JDK $version yourself, and set JAVA${version}_HOME"
    [[ $ADOPTIUM_URL =~ ^https?:// ]] || fail "DUNLIN_ADOPTIUM_URL is \"$ADOPTIUM_URL\": expected an https:// or http:// URL"
    # The presence of musl's loader would prove nothing, because it can be installed beside glibc.
    [[ $(ldd --version 2>&1) != musl* ]] || system=alpine-linux
    case $(uname -sm) in
        'Linux x86_64') platform=$system/x64 ;;
        'Linux aarch64') platform=$system/aarch64 ;;
        *) fail "the source adoptium needs Linux on x86_64 or aarch64, and this is $(uname -sm): $remedy" ;;
    esac
    for needed in find gzip sha256sum tar; do
        command -v $needed >/dev/null || fail "the source adoptium needs $needed, which is not in PATH: install it"
    done
    if command -v curl >/dev/null; then
        client=curl
    elif [[ $(wget --version 2>&1) = 'GNU Wget 1.'* ]]; then # BusyBox's wget follows every redirect, even to plain HTTP.
        client=wget
    else
        fail "the source adoptium needs curl or GNU Wget 1.x, and neither is in PATH: install curl"
    fi
}

# Each client makes one request, follows no redirect, and writes the response's headers to $headers. It fails only if the
# transfer does, whatever the HTTP status.
request_with_curl() { # URL FILE [progress]
    local display=--silent
    [ -z "${3:-}" ] || display=--progress-bar
    curl $display --show-error --globoff --no-location --connect-timeout $STALL_SECONDS --speed-limit 1 --speed-time $STALL_SECONDS \
        --dump-header "$headers" --output "$2" "$1"
}

request_with_wget() { # URL FILE [progress]
    local status=0 http_error=8
    wget ${3:+--show-progress --progress=bar:force:noscroll} --max-redirect=0 --tries=1 --timeout=$STALL_SECONDS --no-hsts \
        --server-response --output-file="$headers" --output-document="$2" "$1" || status=$?
    [[ $status != 0 && $status != "$http_error" ]] || return 0
    grep '^[^ ]' "$headers" | tail -n 2 >&2 # The same file has the error message.
    return 1
}

# Sets $code to the HTTP status, and $location to the URL of a redirect or to nothing.
request() { # URL FILE [progress]
    local headers=$target/download/headers shown=${1%%\?*}
    "request_with_$client" "$@" || fail "could not download $shown: see the error of $client above"
    code=$(sed -n 's|^ *HTTP/[0-9.]* \([0-9]*\).*|\1|p' "$headers" | tail -n 1) # A proxy's response comes first.
    location=
    [[ $code = 30[12378] ]] || return 0
    location=$(sed -n 's/^ *location: *\([^[:space:]]*\).*/\1/Ip' "$headers" | tail -n 1)
    if [[ $location = /[!/]* && $1 =~ ^https?://[^/]+ ]]; then
        location=${BASH_REMATCH[0]}$location
    fi
    [[ $location = https://* || $location = http://* && $1 = http://* ]] ||
        fail "$shown redirects to \"${location%%\?*}\": expected an https:// URL"
}

download_file() { # URL FILE [progress]
    local location=$1 code redirects=0
    while [ -n "$location" ]; do
        ((redirects++ <= MAX_REDIRECTS)) || fail "could not download $1: it redirects more than $MAX_REDIRECTS times"
        request "$location" "${@:2}"
    done
    [ "$code" = 200 ] || fail "could not download $1: the HTTP status is $code, expected 200"
}

from_adoptium() {
    local latest=${ADOPTIUM_URL%/}/v3/binary/latest/$version/ga/$platform/jdk/hotspot/normal/eclipse
    local files=$target/download code location expected actual
    mkdir "$files"
    request "$latest" "$files/response"
    [ -n "$location" ] ||
        fail "$latest answered with HTTP status $code, expected a redirect: try again later, or install JDK $version yourself, and set JAVA${version}_HOME"

    download_file "$location.sha256.txt" "$files/checksum"
    read -r expected _ <"$files/checksum" || true # The line may lack its end.
    [[ $expected =~ ^[0-9a-f]{64}$ ]] || fail "$location.sha256.txt does not begin with a SHA-256 checksum"
    download_file "$location" "$files/jdk.tar.gz" progress
    actual=$(sha256sum <"$files/jdk.tar.gz")
    [ "${actual%% *}" = "$expected" ] ||
        fail "$location has the SHA-256 checksum ${actual%% *}, expected $expected: nothing was unpacked; try again"

    echo "$program: verified the SHA-256 checksum of ${location##*/}"
    mkdir "$jdk"
    tar -xzf "$files/jdk.tar.gz" -C "$jdk" --strip-components=1 --no-same-owner
    rm -r "$files"
    actual=$(release_of "$jdk")
    [ "$actual" = "$version" ] || fail "$location does not contain JDK $version"
}
