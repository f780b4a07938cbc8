# After the chart is uninstalled, labeled pods still work, also when their containers restart and the key is gone too.
# Needs: programs
restart_containers() { # RESTARTS
    local pod
    for pod in $(pods web) $(pods client); do
        eval "$(container_killer "$pod")"
        await "$pod to restart" kubectl wait "pod/$pod" --timeout=5s --for="jsonpath={.status.containerStatuses[0].restartCount}=$1"
    done
    await_rollout
    await_calls 20
    await_balanced
    start_counting_calls
}

has_no_key() { # APP
    kubectl exec "deployment/$1" --container main -- sh -c '[ ! -e /etc/dunlin-pod/cluster.key ]'
}

service web web | apply
server web 1 'envFrom: [{configMapRef: {name: absent, optional: true}}]' | apply
await_rollout
client http://web:8080/ | apply
await_balanced
start_counting_calls
expect_restarts

helm uninstall dunlin >/dev/null
require_no_failed_call "uninstalling"
restart_containers 1
require_no_failed_call "after a restart"

kubectl delete secret dunlin-key >/dev/null
await "the key to leave web" has_no_key web
await "the key to leave the client" has_no_key client
restart_containers 2
require_no_failed_call "after a restart without the key"
ignore_capture
