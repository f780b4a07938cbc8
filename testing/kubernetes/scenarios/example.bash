# The page's example serves its client, can be diagnosed, and loses no call in a rolling restart.
deploy_example
[ "$(kubectl get pods --selector app=web --output 'jsonpath={..nodeName}' | xargs -n 1 | sort | xargs)" = "h1 h2" ] ||
    fail "expected a replica on each node"
from_page 'jar status' 'jar explain'
status=$(kubectl exec deployment/client -- java -jar /dunlin/dunlin-agent.jar status)
[[ $status = *ipsec-mb* || $(uname -m) != x86_64 || $(kubectl exec deployment/client -- java --version) = *' 17.'* ]] ||
    fail "expected the engine that the agent's image brings: $status"
kubectl apply --dry-run=server -f examples/kubernetes/network-policy.yaml >/dev/null

start_counting_calls
restart_web
require_no_failed_call "a rolling restart"
