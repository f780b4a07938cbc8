# A running application moves from the component to the label: its ports open, then its callers move, and then its services.
# Needs: example
create_component_key
deploy_component_example
start_counting_calls

deploy_web_with_ingress
await_rollout
require_no_failed_call "opening the port"

label_example_namespace
# A caller with the component never falls back to the ClusterIP, so it must move before the services that it calls.
apply <examples/kubernetes/client.yaml
await_rollout
await_balanced
report_calls "moving the caller" # The exiting client's last lookups can fail, because its node has already left.
await_calls 20
require_no_failed_call "the moved caller"

# These calls go through the ClusterIP, so without a preStop hook, this rollout can lose some.
apply <examples/kubernetes/web.yaml
await_rollout
await_balanced
kubectl delete service/dunlin secret/dunlin >/dev/null
report_calls "moving the service"
require_clear_text

start_capture
require_equal "the pods with the component" "$(kubectl get pods --selector dunlin/member --output name)" ""
require_no_failed_call "afterwards"
