# The steps and checks that the scenarios share. Each side of a scenario has its own directory and namespace, and its own
# $PAYLOAD, a word that the programs put in their requests.
# shellcheck disable=SC2154 # The caller sets $home, $work, $shared, $side, $sides, $title and $namespace.

readonly PATIENCE_SECONDS=120

say() {
    printf '[%4d s] %s: %s\n' $SECONDS "$title" "$*"
}

await() { # DESCRIPTION COMMAND...
    local deadline=$((SECONDS + PATIENCE_SECONDS)) output
    until output=$("${@:2}" 2>&1); do
        [ $SECONDS -lt $deadline ] || fail "waited $PATIENCE_SECONDS s for $1: $output"
        sleep 0.5
    done
}

# ---- A scenario and its control

has_dunlin() {
    [ "$side" = dunlin ]
}

# Waits until the other side has come as far, or has ended.
meet() {
    local other
    meetings=$((${meetings:-0} + 1))
    touch "$shared/$side.$meetings"
    for other in "${sides[@]}"; do
        until [[ -e $shared/$other.$meetings || -e $shared/$other.ended ]]; do sleep 0.2; done
    done
}

# Runs a command that affects the whole cluster once, for both sides.
once() { # COMMAND...
    meet
    ! mkdir "$shared/once.$meetings" 2>/dev/null || "$@"
    meet
}

# ---- Deploying

create_namespace() { # NAME
    kubectl delete namespace "$1" --ignore-not-found
    rm -f "$work/pods/$1_"*
    if [ "$1" = shop ]; then from_page 'create namespace'; else kubectl create namespace "$1"; fi
    kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted "case=$namespace"
    await "the service account of $1" kubectl --namespace "$1" get serviceaccount default
} >/dev/null

install_chart() { # [FLAG...]
    helm upgrade --install dunlin "$home/packaging/helm/dunlin" "$@" >/dev/null
}

# The API server takes about a second to apply a new policy.
await_admission() { # [NAMESPACE]
    await "the policy to add the agent" is_agent_added "${1:-$namespace}"
}

is_agent_added() { # NAMESPACE
    bare_pod any true | kubectl --namespace "$1" create --dry-run=server --output yaml -f - | grep 'name: dunlin-agent'
}

apply() {
    kubectl apply -f - "$@" >/dev/null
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

# Moves the replicas of web off the node on which no client runs.
drain_node() {
    local node=h1 evicted
    [ "$(field client nodeName)" != h1 ] || node=h2
    evicted=$(kubectl drain $node --delete-emptydir-data --force) || true
    kubectl uncordon $node >/dev/null
    grep -q 'pod/web.* evicted' <<<"$evicted" || fail "draining $node evicted no replica"
}

# Prints a command that kills the first container of a pod. It works without the API server.
container_killer() { # POD
    kubectl get pod "$1" --output json |
        jq -r '"on \(.spec.nodeName[1:]) ctr --namespace k8s.io tasks kill --signal KILL \(.status.containerStatuses[0].containerID | sub(".*/"; ""))"'
}

# ---- Observing

require_equal() { # DESCRIPTION ACTUAL EXPECTED
    [ "$2" = "$3" ] || fail "$1: expected '$3', but found '$2'"
}

require_refusal() { # PATTERN COMMAND...
    local output
    ! output=$("${@:2}" 2>&1) || fail "expected a refusal with '$1'"
    grep -qE -- "$1" <<<"$output" || fail "expected a refusal with '$1', but found: $output"
}

# Prints a field of the application's pods, and fails if there is none.
field() { # APP NAME
    kubectl get pods --selector "app=$1" --output "jsonpath={..$2}" | grep .
}

# Prints the response that a program without the agent gets in the application's pod.
fetch() { # APP URL
    kubectl exec "$(pods "$1" | head -n 1)" --container main -- timeout 3 wget -qO- "$2"
}

pods() { # APP
    kubectl get pods --selector "app=$1" --output name | cut -d/ -f2 | sort
}

# Prints the output of all pods whose names begin with the prefix, including deleted ones.
logs() { # PREFIX
    find "$work/pods" -type f -name "${namespace}_$1*" -exec cat {} + | LC_ALL=C sort | cut -d' ' -f4-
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
    if [ "$namespace" = shop ]; then sleep 10; else sleep 5; fi
}

await_calls() { # NUMBER
    await "$1 more calls" has_logged client '^(ok|failed) ' $(($(count client '^(ok|failed) ') + $1))
}

start_counting_calls() {
    await_pending_calls
    calls_before=$(count client '^(ok|failed) ')
}

# Prints the client's results since start_counting_calls, and leaves them in the file "calls". A new count begins.
report_calls() { # OCCASION
    await_pending_calls
    logs client | grep -E '^(ok|failed) ' | tail -n "+$((calls_before + 1))" >calls
    calls_before=$((calls_before + $(wc -l <calls)))
    say "$1: $(grep -c ^failed calls) of $(wc -l <calls) calls failed"
    sed -n 's/^failed //p' calls | sort | uniq -c
}

require_no_failed_call() { # OCCASION
    report_calls "$1"
    grep -q ^ok calls || fail "no call succeeded"
    ! grep -q ^failed calls || fail "expected no failed call"
}

# Without a control, no call may fail.
require_no_more_failures_than_control() { # OCCASION
    local allowed=0
    report_calls "$1"
    grep -q ^ok calls || fail "no call succeeded"
    cp calls "$shared/$side.calls.$((${meetings:-0} + 1))"
    meet
    [ ! -e "$shared/control.calls.$meetings" ] || allowed=$(grep -c ^failed "$shared/control.calls.$meetings" || true)
    [ "$(grep -c ^failed calls)" -le "$allowed" ] || fail "expected at most $allowed failed calls, as in the control"
}

expect_restarts() {
    are_restarts_expected=yes
}

require_no_restart() {
    local restarted
    [ -z "${are_restarts_expected:-}" ] || return 0
    restarted=$(find "$work/pods" -name "${namespace}_*.1.log" -printf '%f ')
    [ -z "$restarted" ] || fail "containers have restarted: $restarted"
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

describe_readable_packets() {
    local file
    for file in capture?.pcap; do
        tcpdump -Anqr "$file" 2>/dev/null | awk -v payload="$PAYLOAD" '/^[0-9:.]+ .* IP / { packet = $0 } index($0, payload) { print packet }'
    done | sort | awk 'NR == 1 { first = $0 } { last = $0 } END { print NR " packets, from\n" first "\nto\n" last }'
}

require_only_ciphertext() {
    local packets
    [ -n "$is_capturing" ] || return 0 # The scenario has ended with deliberate clear text.
    has_dunlin || { require_clear_text; return; }
    stop_capture
    packets=$(awk '/packets captured/ { sum += $1 } END { print sum }' capture?.log)
    [ "$packets" -gt 0 ] || fail "the capture is empty"
    ! grep -q "$PAYLOAD" capture?.pcap || fail "the capture contains a readable payload: $(describe_readable_packets)"
    say "no readable payload in $packets packets"
}

# Ends a phase with deliberate clear text, which proves that the capture would show it.
require_clear_text() {
    stop_capture
    grep -q "$PAYLOAD" capture?.pcap || fail "the capture lacks the payload that was sent in clear text"
}

# For a scenario that sends no payload, or only some of it through agents.
ignore_capture() {
    is_capturing=
}
