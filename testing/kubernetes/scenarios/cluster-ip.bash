# For comparison, counts the calls that a ClusterIP without Dunlin loses in the same restarts and drain.
deploy_plain_example
start_counting_calls
for _ in $(seq "${ROUNDS:-10}"); do
    restart_web
done
drain_node
report_calls "${ROUNDS:-10} rolling restarts and a drain"
require_clear_text
