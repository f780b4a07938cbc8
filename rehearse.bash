# Sourced by ./overlay-node and packages/record-classes, for a JVM that is to learn what a node needs. They have set $jdk, $jar and $jvm_flags.

# rehearse node|manager FLAG... runs a node from its start until it is warm, with further flags for the JVM. A manager then begins a swarm.
# Its address is loopback's, and hardly anybody else's.
rehearse() {
    local role=$1 directory address pid i
    shift
    directory=$(mktemp -d)
    address=127.$((RANDOM % 256)).$((RANDOM % 256)).1
    cat >"$directory/node.yaml" <<YAML
node: first
dataPath: {address: $address, mtu: 1500}
control: $directory/control.sock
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
