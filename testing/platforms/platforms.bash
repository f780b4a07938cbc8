# For each platform, check_NAME runs its checks, without a network. fetch_NAME, if there is one, first downloads what they need.
# shellcheck disable=SC2153,SC2154 # `run` sets these variables.

debian() { # SUITE DIRECTORY PACKAGE...
    [ -e "$cache/$2/versions" ] || DEBIAN_SUITE=$1 "$home/tools/fetch-unstable" "$cache/$2" "${@:3}"
}

# Writes a script with the shared checks and a function of this file, for a place where only Bash is available.
script_of() { # FUNCTION
    { echo "set -euo pipefail; JAVA='$JAVA'" && cat "$here/checks.bash" && declare -f "$1" && echo "$1"; } >script
}

check_native() {
    library 'store call' "$JAVA" "$NATIVE"
    printed '^uses'
    agent state=agent "$JAVA"
    printed 'control socket .*\.sock'
    never_printed 'cannot query'
    tutorial "$JAVA" "$NATIVE"
}

# Runs Java as an unknown user on one CPU, without /etc or /sys, and with nothing to write to.
confined_java() {
    chgrp 2000 cluster.key # Kubernetes mounts a secret like this for fsGroup.
    chmod 0440 cluster.key
    unshare --mount sh -ec '
        for each in / /run "$(stat -c %m .)"; do mount -o remount,bind,ro "$each"; done
        mount -t tmpfs -o ro none /sys
        mount -t tmpfs -o ro none /etc
        exec "$@"' - setpriv --reuid 1000770000 --regid 2000 --clear-groups --no-new-privs env -i "$JAVA" -XX:ActiveProcessorCount=1 "$@"
}

check_container() {
    local denied=(--illegal-native-access=deny --sun-misc-unsafe-memory-access=deny)
    library 'store call' "$JAVA" "${denied[@]}" -XX:ActiveProcessorCount=64 -Xmx64m -Duser.language=tr
    printed '^uses portable.*--enable-native-access.* and JDK'
    # Without any flag, the first node must not enable native access for the second.
    library call "$JAVA"
    printed '^uses portable.* and JDK'
    never_printed 'restricted method'

    agent '' confined_java "${denied[@]}" -Xmx32m -Duser.language=ar -Duser.country=EG
    never_printed resolv.conf
}

like_macos() {
    local java=("$JAVA" '-Dos.name=Mac OS X')
    tutorial "${java[@]}"
    agent state=agent "${java[@]}"
    printed 'dunlin: laptop is'
}

check_like-macos() {
    script_of like_macos
    "$here/like-macos" "$jdk" bash script
}

check_jlink() {
    local modules
    modules=$(sed -n 's/^    jlink --add-modules \([^ ]*\) .*/\1/p' "$home/docs/reference/platforms.md")
    "$jdk/bin/jlink" "${QUICK[@]/#/-J}" --add-modules "$modules" --output runtime
    agent '' runtime/bin/java
    library 'store call' runtime/bin/java "$NATIVE"
    printed '^uses linux'

    exits 1 runtime/bin/java --limit-modules java.logging -cp programs.jar Library call
    printed 'lacks the module jdk.net'
}

fetch_old-java() {
    OLD_JAVA=$("$home/tools/fetch-jdk" 17 "$cache/jdk-17")/bin/java
    RELEASE=$("$home/testing/compatibility/build-release" newest)
    export OLD_JAVA RELEASE
}

check_old-java() {
    local refusal='the agent needs Java 25 or later, but this is Java 17.*upgrade step "Upgrade to Java 25"'
    exits 2 "$OLD_JAVA" -javaagent:dunlin-agent.jar -version
    printed "^dunlin: error: $refusal"
    exits 2 "$OLD_JAVA" -javaagent:dunlin-agent.jar=kubernetes=strict -version
    printed "^dunlin: error: $refusal"
    for flag in -Xmx64m -Djava.security.manager; do
        exits 0 "$OLD_JAVA" $flag -javaagent:dunlin-agent.jar=kubernetes=permissive -version
        printed "^dunlin: warning: the agent steps aside.*$refusal"
    done

    # That agent has Bouncy Castle's ML-KEM, and must agree on keys with this build.
    cp "$RELEASE/dunlin-agent.jar" .
    agent '' "$OLD_JAVA"
}

fetch_gvisor() {
    debian trixie gvisor runsc
}

in_gvisor() {
    library 'store call' "$JAVA" "$NATIVE" -XX:ActiveProcessorCount=8 # With this many CPUs, a node wants several workers.
    printed '^uses linux .*no UDP_SEGMENT'
    agent '' "$JAVA"
}

check_gvisor() {
    script_of in_gvisor
    mkdir -p bundle/root/etc
    ln -s usr/lib usr/lib64 bundle/root
    cat >bundle/config.json <<END
{"ociVersion": "1.0.0", "root": {"path": "root"}, "hostname": "sandbox",
 "process": {"cwd": "$PWD", "args": ["bash", "script"], "env": ["PATH=/usr/bin"], "user": {"uid": 0, "gid": 0}},
 "mounts": [{"source": "/usr", "destination": "/usr", "type": "bind", "options": ["rbind", "ro"]},
            {"source": "$jdk", "destination": "$jdk", "type": "bind", "options": ["rbind", "ro"]},
            {"source": "$PWD", "destination": "$PWD", "type": "bind", "options": ["rbind"]}],
 "linux": {"namespaces": [{"type": "pid"}, {"type": "mount"}, {"type": "network"}]}}
END
    "$cache/gvisor/usr/bin/runsc" --root /run/runsc --ignore-cgroups --network=none run --bundle bundle dunlin </dev/null 2>&1 | cat
}

fetch_wine() {
    debian trixie wine wine wine64 libwine libz-mingw-w64 libc6 libunwind8
    # This repeats what the package's installation script does.
    local zlib=$cache/wine/usr/lib/x86_64-linux-gnu/wine/x86_64-windows/zlib1.dll
    cp "$cache/wine/usr/x86_64-w64-mingw32/lib/zlib1.dll" "$zlib"
    printf 'Wine builtin DLL' | dd of="$zlib" bs=32 seek=2 conv=sync,notrunc status=none
    [ -e "$cache/windows-jdk-25/Library/lib/jvm/bin/java.exe" ] ||
        micromamba create --quiet --yes --prefix "$cache/windows-jdk-25" --platform win-64 --override-channels --channel conda-forge openjdk=25
}

check_wine() {
    mount -t overlay overlay -o "lowerdir=$cache/wine/usr:/usr" /usr
    export WINEPREFIX=$PWD/wine WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe='
    mkdir wine
    /usr/lib/wine/wineserver64 -p
    /usr/lib/wine/wine64 winecfg -v win10 >boot 2>&1 </dev/null || { cat boot && exit 1; }
    ln -sfn "$PWD" wine/dosdevices/d: # On this drive, /proc and /etc do not exist.
    local java=(/usr/lib/wine/wine64 "$cache/windows-jdk-25/Library/lib/jvm/bin/java.exe" -XX:-PrintWarnings)
    library 'store call' "${java[@]}" "$NATIVE"
    printed '^uses portable.*Windows'
    never_printed resolv.conf
    agent state=agent "${java[@]}"
    tutorial "${java[@]}"
}

fetch_aarch64() {
    debian trixie qemu-user qemu-user
    DEBIAN_ARCHITECTURE=arm64 debian trixie arm64 openjdk-25-jre-headless libc6 libstdc++6 libgcc-s1 zlib1g libssl3t64 libzstd1
    local link root=$cache/arm64
    ln -sfn usr/lib "$cache/arm64/lib"
    find "$root" -type l -lname '/etc/*' | while read -r link; do ln -sfn "$root$(readlink "$link")" "$link"; done
    AGENT=$home/$AGENT_JAR "$home/packaging/agent-image" --all-architectures "$cache/agent-image.tar"
}

# Runs the entry point of the agent's image for arm64.
run_arm_image() {
    local part
    mkdir image root
    tar -xf "$cache/agent-image.tar" -C image
    part=$(python3 -c '
import json
def blob(descriptor): return "image/blobs/" + descriptor["digest"].replace(":", "/")
def read(file): return json.load(open(file))
index = read(blob(read("image/index.json")["manifests"][0]))
manifest, = (read(blob(each)) for each in index["manifests"] if each["platform"]["architecture"] == "arm64")
print(blob(manifest["layers"][0]))')
    tar -xf "$part" -C root
    "$cache/qemu-user/usr/bin/qemu-aarch64" root/bin/cp root/dunlin-agent.jar copied.jar
    cmp copied.jar "$home/$AGENT_JAR"
}

check_aarch64() {
    run_arm_image
    local java=("$cache/qemu-user/usr/bin/qemu-aarch64" -cpu neoverse-n1 -L "$cache/arm64" "$cache/arm64/usr/lib/jvm/java-25-openjdk-arm64/bin/java")
    library call "${java[@]}" "$NATIVE"
    printed '^uses linux.* and OpenSSL'
    agent '' "${java[@]}"
}

fetch_old-kernel() {
    debian bullseye kernel '?reverse-depends(?exact-name(linux-image-amd64))?name(^linux-image-5)'
    depmod -b "$cache/kernel" "$(ls "$cache/kernel/lib/modules")"
}

on_old_kernel() {
    uname -r
    ip link set lo up
    library tun "$JAVA" "$NATIVE"
    printed '^uses linux \(UDP_SEGMENT, UDP_GRO\)'

    # This kernel refuses UDP_SEGMENT on an interface without checksum offload.
    ip netns add client
    ip link add eth0 up type veth peer name eth0 netns client
    ip address add 192.0.2.1/24 dev eth0
    ip netns exec client sh -ec 'ip link set lo up; ip link set eth0 up; ip address add 192.0.2.2/24 dev eth0; ethtool -K eth0 tx off >/dev/null'
    ADDRESS=192.0.2.1 agent '' ip netns exec client setpriv --bounding-set -all "$JAVA"
}

check_old-kernel() {
    local version modules
    version=$(ls "$cache/kernel/lib/modules")
    script_of on_old_kernel
    mkdir -p root/{usr,etc,proc,sys,dev,run,tmp,var/run,work} "root/$jdk"
    ln -s usr/{bin,sbin,lib,lib64} root
    cp -a ./*.jar classes cluster.key script root/work
    mapfile -t modules < <(modprobe -d "$cache/kernel" -S "$version" --show-depends -a virtio_pci 9pnet_virtio 9p tun veth |
        awk '$1 == "insmod" && !seen[$2]++ { print $2 }')
    cp /bin/busybox "${modules[@]}" root
    cat >root/init <<END
#!/busybox sh
/busybox mount -t proc proc /proc
/busybox mount -t sysfs sys /sys
/busybox mount -t devtmpfs dev /dev
for each in ${modules[*]##*/}; do /busybox insmod /\$each; done
/busybox mount -t 9p -o ro,cache=loose,msize=512000 usr /usr
/busybox mount -t 9p -o ro,cache=loose,msize=512000 jdk $jdk
cd /work && PATH=/usr/sbin:/usr/bin /bin/bash script && echo "passed on $version"
/busybox poweroff -f
END
    chmod +x root/init
    (cd root && find . | cpio --quiet -o -H newc) >initrd
    exits 0 qemu-system-x86_64 -accel tcg -cpu max -smp 2 -m 1536 -nographic -nodefaults -no-reboot -serial stdio \
        -kernel "$cache/kernel/boot/vmlinuz-$version" -initrd initrd \
        -append 'console=ttyS0 quiet panic=-1 random.trust_cpu=on mitigations=off no_timer_check' \
        -virtfs local,path=/usr,mount_tag=usr,security_model=none,readonly=on \
        -virtfs "local,path=$jdk,mount_tag=jdk,security_model=none,readonly=on"
    printed '^passed on 5\.10'
}
