# A training run for the JVM's class caches. Sourced by ./overlay-node, packaging/record-classes and the lab, which set
# $jdk, $jar and $jvm_flags.
# shellcheck disable=SC2154 # The caller sets these variables.

# rehearse node|manager FLAG... runs a node with additional JVM flags until it is warm; a manager then initializes a swarm.
# The node binds a random loopback address, to avoid conflicts with other processes.
rehearse() {
    local role=$1 directory address pid i
    shift
    directory=$(mktemp -d)
    address=127.$((RANDOM % 256)).$((RANDOM % 256)).1
    cat >"$directory/node.yaml" <<YAML
node: first
dataPath: {address: $address, mtu: 1500}
control: $directory/control.sock
engineApi: $directory/docker.sock
gossip: {}
networks:
  - name: backend
    vni: 4096
    subnets: [10.0.0.0/16]
    remotes:
      - {name: web, addresses: [10.0.0.2], vtep: 127.0.0.1}
YAML
    "$jdk/bin/java" "${jvm_flags[@]}" "$@" -jar "$jar" run --config "$directory/node.yaml" --state "$directory/state" \
        >"$directory/log" 2>&1 </dev/null &
    pid=$!
    for ((i = 0; i < 200; i++)); do
        ! grep -qs "is warm" "$directory/log" || break
        kill -0 $pid 2>/dev/null || break
        sleep 0.1
    done
    if [ "$role" = manager ]; then
        "$jdk/bin/java" "${jvm_flags[@]}" -jar "$jar" swarm init --control "$directory/control.sock" --advertise-addr "$address" \
            --listen-addr "$address:0" >>"$directory/log" 2>&1 || true
    fi
    kill $pid 2>/dev/null || true
    wait $pid || true
    rm -rf "$directory"
}

# make_cache node|manager writes an ahead-of-time cache into the checkout $home. A missing cache only slows the start, so
# failures are ignored. The cache holds no method profiles (docs/adr/0013).
make_cache() {
    local made=$home/cli/target/$1.aot
    rm -f "$made"
    rehearse "$1" -XX:-AOTRecordTraining -XX:AOTCacheOutput="$made.new"
    mv "$made.new" "$made" 2>/dev/null || true
}
