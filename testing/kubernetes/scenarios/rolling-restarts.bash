# No call fails in 10 rolling restarts and a node drain, without a preStop hook.
deploy_example
start_counting_calls
for _ in $(seq "${ROUNDS:-10}"); do
    restart_web
done
drain_node
require_no_failed_call "${ROUNDS:-10} rolling restarts and a drain"
