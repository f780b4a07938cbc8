# Sourced by packaging/build: creates the container image of overlay-node.
#
# The image contains only what the program needs: one shell for the launcher, and no package manager. Jib is not used,
# because its Maven plugin checks for updates over the internet in every build.
# shellcheck disable=SC2154 # The caller sets these variables.

root=$staged/image
mkdir -p "$root"/{etc,usr/lib,var/lib/dunlin}
install -d -m 1777 "$root/tmp"
cp -al "$staged/program" "$root/usr/lib/dunlin"
add_native "$root"/usr/lib/dunlin/java/{bin/java,lib/*.so,lib/server/libjvm.so}
install -D -m 755 "$(command -v dash)" "$root/bin/sh"
add_licence "$(command -v dash)"
for engine in $(find_ipsec_mb) $(find_library 'libcrypto\.so\.[34]'); do
    add_native "$engine"
done
install -D -m 644 -t "$root/usr/share/doc/dunlin" "$home"/{LICENSE,NOTICE}
install -D -m 644 -t "$root/usr/share/common-licenses" /usr/share/common-licenses/{GPL-2,LGPL-2.1} # the copyright files refer to these
echo 'root:x:0:0:root:/:/bin/sh' >"$root/etc/passwd"

settings=$(cat <<JSON
{
  "Env": ["PATH=/usr/lib/dunlin:/bin"],
  "Entrypoint": ["/usr/lib/dunlin/overlay-node"],
  "Cmd": ["run"],
  "Volumes": {"/var/lib/dunlin": {}},
  "Labels": {
    "org.opencontainers.image.title": "overlay-node",
    "org.opencontainers.image.version": "$version",
    "org.opencontainers.image.licenses": "Apache-2.0"
  }
}
JSON
)
write_image "dunlin:$version" "$settings" >"$target/overlay-node-$version-linux-$architecture-image.tar"
