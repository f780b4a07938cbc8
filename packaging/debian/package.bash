# Sourced by packaging/build: creates the Debian package from the staged files.
# shellcheck disable=SC2154 # The caller sets these variables.

# In a Debian version, a tilde makes the snapshot sort before its release.
debian_version=${version/-SNAPSHOT/\~SNAPSHOT}
root=$staged/debian
doc=$root/usr/share/doc/dunlin

mkdir -p "$root"/{DEBIAN,etc/dunlin,lib/systemd/system,usr/bin,usr/lib} "$doc"
cp -a "$staged/program" "$root/usr/lib/dunlin"
cp -a "$staged/share/." "$root/usr/share"
ln -s ../lib/dunlin/overlay-node "$root/usr/bin/overlay-node"
install -m 644 "$here/debian/node.yaml" "$root/etc/dunlin/node.yaml"
install -m 644 "$here"/debian/{dunlin,dunlin-tasks}.service "$root/lib/systemd/system"
install -m 644 "$here/debian/copyright" "$home/CHANGELOG.md" "$doc"
install -D -m 755 "$home/adapters/cni/dunlin" "$root/usr/lib/cni/dunlin"
install -D -m 644 "$here/debian/lintian-overrides" "$root/usr/share/lintian/overrides/dunlin"
cat >"$doc/changelog" <<TEXT
dunlin ($debian_version) unstable; urgency=medium

  * See CHANGELOG.md in this directory for the list of changes.

 -- The Dunlin authors <authors@dunlin.example>  $(date -R -d "@$SOURCE_DATE_EPOCH")
TEXT
find "$doc/changelog" "$doc/CHANGELOG.md" "$root/usr/share/man" -type f -exec gzip -9n {} +

echo /etc/dunlin/node.yaml >"$root/DEBIAN/conffiles"
install -m 755 "$here"/debian/{postinst,prerm,postrm} "$root/DEBIAN"
sed -e "s/@VERSION@/$debian_version/" -e "s/@ARCHITECTURE@/$architecture/" \
    -e "s/@SIZE@/$(du -sk --apparent-size --exclude=DEBIAN "$root" | cut -f1)/" "$here/debian/control" >"$root/DEBIAN/control"
(cd "$root" && find . -type f ! -path './DEBIAN/*' ! -path './etc/*' -printf '%P\0' | sort -z | xargs -0 md5sum) >"$root/DEBIAN/md5sums"
settle "$root"
dpkg-deb --root-owner-group -Zxz --build "$root" "$target/dunlin_${debian_version}_$architecture.deb"
