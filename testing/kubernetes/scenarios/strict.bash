# A strict pod serves only members and itself, and its own probes and hook still work.
# Needs: programs control

# The control shows that each call would otherwise succeed.
require_unserved() { # DESCRIPTION COMMAND...
    local response
    has_dunlin || { await "$@"; return; }
    response=$("${@:2}" 2>/dev/null) || true
    require_equal "$1" "$response" ""
}

service web web 'type: NodePort, ports: [{port: 8080}]' | apply
MODE=strict server web 1 "$(probe liveness /health http)" 'ports: [{name: http, containerPort: 8080}]' \
    'startupProbe: {tcpSocket: {port: http}, periodSeconds: 1, failureThreshold: 120}' \
    'lifecycle: {preStop: {httpGet: {path: /hook, port: http}}}' | apply
outsider | apply
await_rollout
client http://web:8080/ | apply
await_balanced
start_counting_calls

pod=$(pods web) address=$(field web podIP)
port=$(kubectl get service web --output 'jsonpath={..nodePort}')
await "the outsider to run" kubectl exec outsider -- hostname
require_unserved "an outsider's call to the Service" fetch outsider http://web:8080/
require_unserved "an outsider's call to the pod" fetch outsider "http://$address:8080/"
require_unserved "the body of the probe's response" fetch outsider "http://$address:8080/health"
require_unserved "a call in clear text from a member's address" fetch client "http://$address:8080/"
require_unserved "a call from the node" on 1 curl --silent --fail --max-time 3 --noproxy '*' "http://$address:8080/"
require_unserved "a call to the NodePort" on 3 curl --silent --fail --max-time 3 --noproxy '*' "http://192.168.39.2:$port/"
require_equal "the pod's call to its own address" "$(fetch web "http://$address:8080/")" "$pod"
require_no_failed_call "a member's calls"
require_no_restart

expect_restarts
fetch web http://127.0.0.1:8080/break >/dev/null
await "the liveness probe to restart the container" kubectl wait "pod/$pod" --timeout=5s --for='jsonpath={.status.containerStatuses[0].restartCount}=1'
await "the hook to run" has_logged web 'the hook has run'
await_rollout
await_calls 20
await_balanced
