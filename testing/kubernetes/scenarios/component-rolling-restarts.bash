# No call fails in 10 rolling restarts and a node drain, without a preStop hook.
# Needs: example
create_component_key
deploy_component_example
from_reference 'jar status' 'jar explain'
kubectl apply --dry-run=server -f examples/kubernetes/component/network-policy.yaml >/dev/null
start_counting_calls
for _ in $(seq "${ROUNDS:-10}"); do
    restart_web
done
drain_node
await_rollout
await_balanced
require_no_failed_call "${ROUNDS:-10} rolling restarts and a drain"
