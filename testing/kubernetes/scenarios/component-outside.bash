# JVMs outside the cluster call a service and are called, through one TCP port, also after all pods have been replaced.
# Needs: example
create_component_key

require_calls_in_both_directions() {
    local pod
    await_rollout
    for pod in $(pods web); do
        await "the laptop to reach $pod" grep "^ok .* $pod" laptop.log
    done
    await "a pod to reach the VM" has_logged "$(pods caller)" '^ok .* from vm$' 20
}

deploy_component_example
start_outside laptop service=client,key-file=cluster.key Client http://web:8080/
start_outside vm service=billing,key-file=cluster.key Web
deploy_client caller http://billing:8080/
require_calls_in_both_directions
say "$(grep -c ^failed laptop.log) of the laptop's $(grep -cE '^(ok|failed) ' laptop.log) calls failed"

kubectl rollout restart deployment >/dev/null
require_calls_in_both_directions
await_pending_calls
say "after the replacement, $(grep -c ^failed laptop.log) of $(grep -cE '^(ok|failed) ' laptop.log)"
stop_on 3 laptop
stop_on 3 vm
