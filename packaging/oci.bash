# Builds reproducible container images without a registry or a container engine. An image is an archive in the OCI image
# layout 1.1. It also contains a manifest.json, which Docker needs before version 25.
#
# The caller sources tools/launch.bash, sets $staged to a scratch directory, fills the directory $root, and calls write_image.
# shellcheck disable=SC2154 # The caller sets these variables.

umask 022
export LC_ALL=C TZ=UTC
SOURCE_DATE_EPOCH=$(date -d "$(sed -n 's/.*<project.build.outputTimestamp>\(.*\)<.*/\1/p' "$home/pom.xml")" +%s)
export SOURCE_DATE_EPOCH

case $(uname -m) in
x86_64) architecture=amd64 ;;
aarch64) architecture=arm64 ;;
*) fail "unsupported architecture $(uname -m): packages can be built only on amd64 and arm64" ;;
esac

# pack TAR-ARGUMENT...: creates a tar archive that depends only on the contents, not on the user or the time.
pack() {
    tar --create --sort=name --format=gnu --hard-dereference --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner "$@"
}

# Copies files and their shared libraries into the image, at the same paths as on this machine.
add_native() {
    local file
    for file in "$@" $(ldd "$@" 2>/dev/null | grep -o '/[^ :)]*' | sort -u); do
        case $file in
        "$root"/*) ;; # already part of the image
        *)
            install -D -m 755 "$(readlink -f "$file")" "$root$file"
            add_licence "$file"
            ;;
        esac
    done
}

# Prints the path of the newest installed library whose name matches the pattern, if there is one.
find_library() { # PATTERN
    PATH=$PATH:/sbin ldconfig -p | sed -n "s/^\s$1 .* => //p" | sed -n 1p
}

# Prints the path of ipsec-mb, the fastest cipher engine. It exists only for x86-64.
find_ipsec_mb() {
    find_library 'libIPSec_MB\.so\.[12]' | grep . || [ "$architecture" != amd64 ] ||
        echo "warning: the image lacks ipsec-mb, so it may encrypt more slowly: install libipsec-mb2 or libipsec-mb1" >&2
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

# add_manifest REFERENCE SETTINGS: stores $root as an image for $architecture, and prints the hash of its manifest. SETTINGS is the
# JSON object with the entry point and the environment. Docker before version 25 loads only the image that was stored last.
add_manifest() {
    local reference=$1 settings=$2 blobs=$staged/oci/blobs/sha256 layer config
    mkdir -p "$blobs"
    pack -C "$root" . >"$staged/layer.tar"
    layer=$(gzip -n <"$staged/layer.tar" | add_blob)
    config=$(add_blob <<JSON
{
  "created": "$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)",
  "architecture": "$architecture",
  "os": "linux",
  "config": $settings,
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum "$staged/layer.tar" | cut -d' ' -f1)"]},
  "history": [{"created": "$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)", "created_by": "$program"}]
}
JSON
    )
    cat >"$staged/oci/manifest.json" <<JSON
[{"Config": "blobs/sha256/$config", "RepoTags": ["$reference"], "Layers": ["blobs/sha256/$layer"]}]
JSON
    add_blob <<JSON
{
  "schemaVersion": 2,
  "mediaType": "application/vnd.oci.image.manifest.v1+json",
  "config": $(descriptor config.v1+json "$config"),
  "layers": [$(descriptor layer.v1.tar+gzip "$layer")]
}
JSON
}

# write_image REFERENCE SETTINGS: prints the archive of an image for this machine's architecture.
write_image() {
    local manifest
    manifest=$(add_manifest "$@")
    write_archive "$1" manifest "$manifest"
}

# write_index REFERENCE ARCHITECTURE=HASH...: prints the archive of an image with these manifests.
write_index() {
    local blobs=$staged/oci/blobs/sha256 each entry entries=() index
    for each in "${@:2}"; do
        entry=$(descriptor manifest.v1+json "${each#*=}")
        entries+=("${entry%\}}, \"platform\": {\"os\": \"linux\", \"architecture\": \"${each%=*}\"}}")
    done
    index=$(add_blob <<JSON
{"schemaVersion": 2, "mediaType": "application/vnd.oci.image.index.v1+json", "manifests": [$(IFS=, && echo "${entries[*]}")]}
JSON
    )
    write_archive "$1" index "$index"
}

# write_archive REFERENCE manifest|index HASH: prints an archive in which the reference names that blob.
write_archive() {
    local reference=$1 blobs=$staged/oci/blobs/sha256 qualified=''
    # containerd takes the name from an annotation of its own, and does not complete a short one.
    [[ $reference != */* ]] || qualified=", \"io.containerd.image.name\": \"$reference\""
    cat >"$staged/oci/index.json" <<JSON
{
  "schemaVersion": 2,
  "mediaType": "application/vnd.oci.image.index.v1+json",
  "manifests": [
    {
      "mediaType": "application/vnd.oci.image.$2.v1+json",
      "digest": "sha256:$3",
      "size": $(stat -c %s "$blobs/$3"),
      "annotations": {"org.opencontainers.image.ref.name": "$reference"$qualified}
    }
  ]
}
JSON
    echo '{"imageLayoutVersion": "1.0.0"}' >"$staged/oci/oci-layout"
    pack -C "$staged/oci" .
}
