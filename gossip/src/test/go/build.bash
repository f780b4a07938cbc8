#!/usr/bin/env bash
# build.bash FILE: builds agent.go into FILE from Debian's packages golang-go and golang-github-hashicorp-memberlist-dev, without a network.
# memberlist (MPL-2.0) is linked only into that file, which is used in tests and is not published.
set -euo pipefail
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
target=$1
packages=/usr/share/gocode

{ [ -d "$packages/src/github.com/hashicorp/memberlist" ] && command -v go >/dev/null; } || {
    echo "needs a Go memberlist to talk to: apt-get install golang-go golang-github-hashicorp-memberlist-dev" >&2
    exit 3
}
[ "$target" -nt "$here/agent.go" ] && exit
mkdir -p "$(dirname "$target")"
# Debian's Go packages are a GOPATH, not modules. Build to a temporary name and rename, so that the binary is replaced atomically.
# With a C compiler, Go reuses Debian's prebuilt standard library, which halves the build time.
cgo=$(command -v gcc >/dev/null && echo 1 || echo 0)
GO111MODULE=off GOPATH=$packages GOCACHE=${GOCACHE:-$(dirname "$target")/go-cache} CGO_ENABLED=$cgo \
    go build -o "$target.$$" "$here/agent.go"
mv "$target.$$" "$target"
