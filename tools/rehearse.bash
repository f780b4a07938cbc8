# A training run for the JVM's class caches. Sourced by ./overlay-node, packaging/record-classes and the lab, which set
# $jdk, $jar and $jvm_flags.
# shellcheck disable=SC2154 # The caller sets these variables.

# rehearse FLAG... runs three JVMs with additional flags, in which {} stands for the JVM's role:
#
#   manager  creates an encrypted network, answers the client, and initializes a swarm
#   node     joins that network, carries a connection between TUN devices, and runs until it is warm
#   client   runs "overlay-node status"
#
# They run in a network namespace of their own, for which an ordinary user needs a user namespace. Where neither can have
# a TUN device, they use random loopback addresses, and have no endpoints.
rehearse() {
    local PATH=$PATH:/usr/sbin:/sbin options
    for options in --net "--user --map-root-user --net"; do
        # shellcheck disable=SC2086 # The options are separate words.
        if unshare $options ip tuntap add mode tun &>/dev/null; then
            unshare $options "$BASH" -euc "$(declare -p jdk jar jvm_flags; declare -f play_roles)"'
                ip link set lo up
                play_roles devices "$@"' rehearse "$@"
            return
        fi
    done
    play_roles no-devices "$@"
}

# A step that fails is reported on standard error, and the others still record what they can.
play_roles() ( # devices|no-devices FLAG...
    devices=$1 flags=("${@:2}") subnet=127.$((RANDOM % 256)).$((RANDOM % 256))
    directory=$(mktemp -d) || exit
    # shellcheck disable=SC2046 # Each process ID is a word.
    trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$directory"' EXIT
    export XDG_RUNTIME_DIR=$directory
    unset NOTIFY_SOCKET
    (umask 077 && head -c 32 /dev/urandom | base64 >"$directory/key")

    # Sets $pid, and $sandbox to a process in the network namespace of the node's endpoint.
    start() { # ROLE NUMBER
        local endpoint=
        if [ "$devices" = devices ]; then
            unshare --net sleep 300 &
            sandbox=$!
            endpoint="{name: $1, addresses: [10.0.0.1$2], pid: $sandbox}"
        fi
        cat >"$directory/$1.yaml" <<YAML
node: $1
dataPath: {address: $subnet.$2, mtu: 1500}
gossip: {keyFile: key, join: [$subnet.1]}
networks:
  - {name: backend, vni: 4096, encrypted: true, subnets: [10.0.0.0/16], endpoints: [$endpoint]}
YAML
        "$jdk/bin/java" "${jvm_flags[@]}" "${flags[@]//\{\}/$1}" -jar "$jar" run --config "$directory/$1.yaml" \
            --state "$directory/$1" >"$directory/$1.log" 2>&1 </dev/null &
        pid=$!
        await grep -qs "is ready" "$directory/$1.log" || report "the $1 did not start" "$1"
    }

    await() { # COMMAND...
        local end=$((SECONDS + 20))
        until "$@"; do
            ((SECONDS < end)) && kill -0 $pid 2>/dev/null || return 1
            sleep 0.1
        done
    }

    # Nothing listens, so a refusal shows that packets have traveled both ways.
    # shellcheck disable=SC2317 # await calls it.
    is_refused() {
        [[ $(LC_ALL=C timeout 1 nsenter --net="/proc/$sandbox/ns/net" "$BASH" -c ': </dev/tcp/10.0.0.11/80' 2>&1) = *refused* ]]
    }

    report() { # PROBLEM LOG
        echo "in the training run for the class caches, $1: $(tail -n 1 "$directory/$2.log")" >&2
    }

    start manager 1
    start node 2
    [ "$devices" != devices ] || await is_refused || report "no connection was carried" node
    "$jdk/bin/java" "${jvm_flags[@]}" "${flags[@]//\{\}/client}" -jar "$jar" status --node manager >"$directory/client.log" 2>&1 ||
        report "status failed" client
    await grep -qs "is warm" "$directory/node.log" || true # A busy machine postpones the warm-up.
    kill $pid 2>/dev/null || true
    "$jdk/bin/java" "${jvm_flags[@]}" -jar "$jar" swarm init --node manager --advertise-addr "$subnet.1" \
        --listen-addr "$subnet.1:0" >"$directory/client.log" 2>&1 || report "swarm init failed" client
    wait $pid || true
)

# Writes an ahead-of-time cache for each role into the checkout $home. A missing cache only slows the start, so this never
# fails. The caches hold no method profiles (docs/adr/0013).
make_caches() {
    local made
    rm -f "$home"/cli/target/{manager,node,client}.aot{,.new}
    rehearse -XX:-AOTRecordTraining -XX:AOTCacheOutput="$home/cli/target/{}.aot.new" || true
    for made in "$home"/cli/target/*.aot.new; do
        [ ! -f "$made" ] || mv "$made" "${made%.new}"
    done
}
