# Two namespaces of one overlay each have a Service "web", and each name leads to its own namespace's pod.
# Needs: programs control
# shellcheck disable=SC2154 # The caller sets $namespace.
other=$namespace-b
create_namespace "$other"
if has_dunlin; then
    install_chart --set "namespaces={$namespace,$other}"
    await_admission "$other"
fi
{ service web far && server far 1; } | apply --namespace "$other"
{ service web near && server near 1; } | apply
kubectl --namespace "$other" rollout status deployment --timeout="${PATIENCE_SECONDS}s" >/dev/null
await_rollout

client http://web:8080/ "http://web.$other:8080/" | apply
await_calls 20
start_counting_calls
require_no_failed_call "two namespaces"
! grep -E "//web:8080/ far-|//web.$other:8080/ near-" calls || fail "calls have reached the wrong namespace"
