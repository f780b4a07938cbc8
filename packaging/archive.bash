# Sourced by packaging/build: creates the tar archive, which can be unpacked in any directory.
# shellcheck disable=SC2154 # The caller sets these variables.

name=overlay-node-$version-linux-$architecture
mkdir "$staged/$name"
cp -al "$staged/program/." "$staged/share" "$staged/$name"
install -m 644 "$home"/{LICENSE,NOTICE} "$staged/$name"
install -D -m 755 "$home/adapters/cni/dunlin" "$staged/$name/cni/dunlin"
settle "$staged/$name"
pack -C "$staged" "$name" | gzip -n >"$target/$name.tar.gz"
