# Sourced by packaging/build: creates the container image, as an archive in the OCI image layout 1.1. The archive also
# contains a manifest.json, which Docker needs before version 25.
#
# The image contains only what the program needs: one shell for the launcher, and no package manager. Jib is not used,
# because its Maven plugin checks for updates over the internet in every build.
# shellcheck disable=SC2154 # The caller sets these variables.

root=$staged/image
blobs=$staged/oci/blobs/sha256
reference=dunlin:$version

# Copies files and their shared libraries into the image, at the same paths as on this machine.
add_native() {
    local file
    for file in "$@" $(ldd "$@" 2>/dev/null | grep -o '/[^ :)]*' | sort -u); do
        case $file in
        "$target"/*) ;; # already part of the program directory
        *)
            install -D -m 755 "$(readlink -f "$file")" "$root$file"
            add_licence "$file"
            ;;
        esac
    done
}

# Copies the license that must accompany a system file. Debian packages list paths with or without /usr.
add_licence() {
    local package copyright
    package=$({ dpkg -S "$1" "${1#/usr}" "/usr$1" 2>/dev/null || true; } | sed -n '1s/:.*//p')
    copyright=/usr/share/doc/$package/copyright
    [ ! -e "$copyright" ] || install -D -m 644 "$copyright" "$root$copyright"
}

# Stores standard input as a blob named after its SHA-256 hash, and prints the hash.
add_blob() {
    local hash
    cat >"$blobs/new"
    hash=$(sha256sum "$blobs/new" | cut -d' ' -f1)
    mv "$blobs/new" "$blobs/$hash"
    echo "$hash"
}

# descriptor TYPE HASH: prints the OCI descriptor of a blob.
descriptor() {
    echo "{\"mediaType\": \"application/vnd.oci.image.$1\", \"digest\": \"sha256:$2\", \"size\": $(stat -c %s "$blobs/$2")}"
}

mkdir -p "$root"/{etc,usr/lib,var/lib/dunlin} "$blobs"
install -d -m 1777 "$root/tmp"
cp -al "$staged/program" "$root/usr/lib/dunlin"
add_native "$root"/usr/lib/dunlin/java/{bin/java,lib/*.so,lib/server/libjvm.so}
install -D -m 755 "$(command -v dash)" "$root/bin/sh"
add_licence "$(command -v dash)"
# OpenSSL encrypts faster than the JDK.
libcrypto=$(ldconfig -p | sed -n 's/.*libcrypto\.so\.3 .* => //p' | head -n 1)
[ -z "$libcrypto" ] || add_native "$libcrypto"
install -D -m 644 -t "$root/usr/share/doc/dunlin" "$home"/{LICENSE,NOTICE}
install -D -m 644 -t "$root/usr/share/common-licenses" /usr/share/common-licenses/{GPL-2,LGPL-2.1} # the copyright files refer to these
echo 'root:x:0:0:root:/:/bin/sh' >"$root/etc/passwd"

pack -C "$root" . >"$staged/layer.tar"
layer=$(gzip -n <"$staged/layer.tar" | add_blob)
config=$(add_blob <<JSON
{
  "created": "$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)",
  "architecture": "$architecture",
  "os": "linux",
  "config": {
    "Env": ["PATH=/usr/lib/dunlin:/bin"],
    "Entrypoint": ["/usr/lib/dunlin/overlay-node"],
    "Cmd": ["run"],
    "Volumes": {"/var/lib/dunlin": {}},
    "Labels": {
      "org.opencontainers.image.title": "overlay-node",
      "org.opencontainers.image.version": "$version",
      "org.opencontainers.image.licenses": "Apache-2.0"
    }
  },
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum "$staged/layer.tar" | cut -d' ' -f1)"]},
  "history": [{"created": "$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)", "created_by": "packaging/build"}]
}
JSON
)
manifest=$(add_blob <<JSON
{
  "schemaVersion": 2,
  "mediaType": "application/vnd.oci.image.manifest.v1+json",
  "config": $(descriptor config.v1+json "$config"),
  "layers": [$(descriptor layer.v1.tar+gzip "$layer")]
}
JSON
)
cat >"$staged/oci/index.json" <<JSON
{
  "schemaVersion": 2,
  "mediaType": "application/vnd.oci.image.index.v1+json",
  "manifests": [
    {
      "mediaType": "application/vnd.oci.image.manifest.v1+json",
      "digest": "sha256:$manifest",
      "size": $(stat -c %s "$blobs/$manifest"),
      "annotations": {"org.opencontainers.image.ref.name": "$reference"}
    }
  ]
}
JSON
echo '{"imageLayoutVersion": "1.0.0"}' >"$staged/oci/oci-layout"
cat >"$staged/oci/manifest.json" <<JSON
[{"Config": "blobs/sha256/$config", "RepoTags": ["$reference"], "Layers": ["blobs/sha256/$layer"]}]
JSON
pack -C "$staged/oci" . >"$target/overlay-node-$version-linux-$architecture-image.tar"
