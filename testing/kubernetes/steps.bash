# The steps and checks that the scenarios share. All run in the directory $work, and in the namespace "shop".
# shellcheck disable=SC2154 # The caller sets $home, $here and $scenario.

readonly PATIENCE_SECONDS=120
# Every request, response and record of the scenarios contains this word.
readonly PAYLOAD=confidential

say() {
    printf '[%4d s] %s: %s\n' $SECONDS "$scenario" "$*"
}

await() { # DESCRIPTION COMMAND...
    local deadline=$((SECONDS + PATIENCE_SECONDS)) output
    until output=$("${@:2}" 2>&1); do
        [ $SECONDS -lt $deadline ] || fail "waited $PATIENCE_SECONDS s for $1: $output"
        sleep 0.5
    done
}

# Runs the first command of the manual's page that contains each text, so that the page cannot go out of date.
from_page() { # TEXT...
    local text line
    for text in "$@"; do
        line=$(grep '^    ' "$home/docs/library/kubernetes.md" | grep -Fm 1 -- "$text") || fail "the page has no command with '$text'"
        eval "$line"
    done
}

# ---- Deploying

create_namespace() {
    kubectl delete namespace shop --ignore-not-found
    rm -f pods/*
    from_page 'create namespace' '> cluster.key' 'create secret'
    kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted
} >/dev/null

deploy_example() {
    from_page 'apply -k' >/dev/null
    await_rollout
    await_balanced
}

# Deploys the example without the lines that add Dunlin.
deploy_plain_example() {
    mkdir -p plain
    cp examples/kubernetes/*.yaml plain
    sed -i '/# Dunlin$/d' plain/*.yaml
    kubectl apply -k plain >/dev/null
    await_rollout
    await_balanced
}

# Deploys a copy of the example's client as another service, optionally with other URLs.
deploy_client() { # NAME [URL...]
    local urls=${*:2}
    kubectl kustomize examples/kubernetes | sed -E "s/: client$/: $1/" |
        sed -E "${urls:+/http:..web\\.shop/d; s|http://web:8080/|${urls// /\\n        - }|}" |
        kubectl apply --selector 'dunlin/service!=web' -f - >/dev/null
}

# Deploys only web, with the variables that the page gives for ingress.
deploy_web_with_ingress() {
    kubectl kustomize examples/kubernetes |
        sed -E 's/^( *)  value: client:8080/& outside:8080\n\1- {name: DUNLIN_HOST_PORT, value: "8080"}/' |
        kubectl apply --selector 'dunlin/service!=client' -f - >/dev/null
}

# Waits until all pods are up to date and ready, and their predecessors are gone.
await_rollout() {
    kubectl rollout status deployment,statefulset --timeout=$((2 * PATIENCE_SECONDS))s >/dev/null
    await "the old pods to exit" has_no_terminating_pod
}

has_no_terminating_pod() {
    [ -z "$(kubectl get pods --output 'jsonpath={..deletionTimestamp}')" ]
}

restart_web() {
    kubectl rollout restart deployment web >/dev/null
    await_rollout
    await_balanced
}

# Moves the replica of web off the node on which the client does not run.
drain_node() {
    local node=h1
    [ "$(kubectl get pods --selector app=client --output 'jsonpath={..nodeName}')" != h1 ] || node=h2
    kubectl drain $node --delete-emptydir-data | grep 'pod/web.* evicted' >/dev/null || fail "draining $node evicted no replica"
    await_rollout
    await_balanced
    kubectl uncordon $node >/dev/null
}

# Starts a program of the example on h3, which reaches the nodes only on TCP port 30946. It logs to NAME.log.
start_outside() { # NAME AGENT_OPTIONS CLASS ARGUMENT...
    if [ ! -e image ]; then
        mkdir image
        tar -xOf shop.tar "./$(tar -xOf shop.tar ./manifest.json | sed 's/.*"Layers": \["\(.*\)".*/\1/')" | tar -xzC image
        on 3 nft 'table inet firewall { chain out { type filter hook output priority 0; policy drop; oif lo accept; tcp dport 30946 accept; }; }'
    fi
    from_page outside.yaml >/dev/null
    start_on 3 "$1" env HOSTNAME="$1" image/java/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx96m -Djava.io.tmpdir=/run \
        "-javaagent:$AGENT=name=$1,private,join=192.168.39.1:30946,$2" -cp 'image/app/classes:image/app/lib/*' "com.example.shop.$3" "${@:4}"
}

# ---- Observing

pods() { # APP
    kubectl get pods --selector "app=$1" --output name | cut -d/ -f2 | sort
}

# Prints the output of all pods whose names begin with the prefix, including deleted ones.
logs() { # PREFIX
    find "$work/pods" -type f -name "$1*" -exec cat {} + | LC_ALL=C sort | cut -d' ' -f4-
}

count() { # PREFIX PATTERN
    logs "$1" | grep -cE "$2" || true
}

has_logged() { # PREFIX PATTERN [TIMES]
    [ "$(count "$1" "$2")" -ge "${3:-1}" ]
}

await_balanced() {
    await "the client to reach every replica" is_balanced "$(pods client)" "$(pods web)"
}

is_balanced() { # CLIENT REPLICAS
    local recent
    recent=$(logs "$1" | grep -E '^(ok|failed) ' | tail -n 20)
    echo "$recent"
    [ "$(awk '{ print $NF }' <<<"$recent" | sort -u)" = "$2" ]
}

# A call that gets no response is logged only when the client's timeout expires.
await_pending_calls() {
    sleep 10
}

start_counting_calls() {
    await_pending_calls
    calls_before=$(count client '^(ok|failed) ')
}

# Prints the client's results since start_counting_calls, and leaves them in the file "calls".
report_calls() { # OCCASION
    await_pending_calls
    logs client | grep -E '^(ok|failed) ' | tail -n "+$((calls_before + 1))" >calls
    say "$1: $(grep -c ^failed calls) of $(wc -l <calls) calls failed"
    sed -n 's/^failed [^ ]*//p' calls | sort | uniq -c
}

require_no_failed_call() { # OCCASION
    report_calls "$1"
    grep -q ^ok calls || fail "no call succeeded"
    ! grep -q ^failed calls || fail "expected no failed call"
}

require_no_restart() {
    [ -z "$(find pods -name '*.1.log')" ] || fail "containers have restarted: $(ls pods/*.1.log)"
    ! has_logged '' '^dunlin: error' || fail "an agent has logged an error"
}

# Captures all packets from and to pods, within and between the nodes.
start_capture() {
    local n
    is_capturing=yes
    for n in "${NODES[@]}"; do
        rm -f "capture$n.log"
        start_on "$n" "capture$n" tcpdump -i any -B 32768 -Z root -w "capture$n.pcap" net "$POD_RANGE"
        await "the capture on h$n" grep 'listening on' "capture$n.log"
    done
}

stop_capture() {
    local n
    is_capturing=
    sleep 1.5 # The kernel passes packets on once a second.
    for n in "${NODES[@]}"; do
        stop_on "$n" "capture$n"
        grep -q '^0 packets dropped by kernel' "capture$n.log" || fail "the capture is incomplete: $(<"capture$n.log")"
    done
}

require_only_ciphertext() {
    local packets
    [ -n "$is_capturing" ] || return 0 # The scenario has ended with deliberate clear text.
    stop_capture
    packets=$(awk '/packets captured/ { sum += $1 } END { print sum }' capture?.log)
    [ "$packets" -gt 0 ] || fail "the capture is empty"
    ! grep -q $PAYLOAD capture?.pcap || fail "the capture contains a readable payload"
    say "no readable payload in $packets packets"
}

# Ends a phase with deliberate clear text, which proves that the capture would show it.
require_clear_text() {
    stop_capture
    grep -q $PAYLOAD capture?.pcap || fail "the capture lacks the payload that was sent in clear text"
}
