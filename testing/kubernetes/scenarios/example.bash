# The page's example serves its client, can be diagnosed, and loses no call in a rolling restart.
# Needs: example
label_example_namespace
from_page 'apply -k' >/dev/null
await_rollout
await_balanced
require_equal "the replicas' nodes" "$(field web nodeName | xargs -n 1 | sort | xargs)" "h1 h2"
from_page 'jar status'
status=$(kubectl exec deployment/client -- java -jar /dunlin/dunlin-agent.jar status --check) || fail "the status is not healthy: $status"
status=$(kubectl exec deployment/client -- java -jar /dunlin/dunlin-agent.jar status)
[[ $status = *ipsec-mb* || $(uname -m) != x86_64 || $(kubectl exec deployment/client -- java --version) = *' 17.'* ]] ||
    fail "expected the engine that the agent's image brings: $status"

start_counting_calls
restart_web
require_no_failed_call "a rolling restart"
