# The page's example serves its client, can be diagnosed, and loses no call in a rolling restart.
deploy_example
[ "$(kubectl get pods --selector app=web --output 'jsonpath={..nodeName}' | xargs -n 1 | sort | xargs)" = "h1 h2" ] ||
    fail "expected a replica on each node"
from_page 'jar status' 'jar explain'
kubectl apply --dry-run=server -f examples/kubernetes/network-policy.yaml >/dev/null

start_counting_calls
restart_web
require_no_failed_call "a rolling restart"
