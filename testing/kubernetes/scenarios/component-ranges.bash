# With Services and pods in 10.0.0.0/16, a member still reaches DNS, kubernetes.default, and pods without the agent.
# Needs: example
create_component_key
sed '/# Dunlin$/d; s/: web\b/: legacy/g; s/replicas: 2/replicas: 1/' examples/kubernetes/component/web.yaml | kubectl apply -f - >/dev/null
await_rollout
address=$(kubectl get pods --selector app=legacy --output 'jsonpath={..podIP}')
urls=(http://{legacy,legacy.shop,legacy.shop.svc.cluster.local,"$address"}:8080/)
deploy_client client http://kubernetes.default:443/ "${urls[@]}"

await "the client to join" has_logged client 'on encrypted network'
for url in "${urls[@]}"; do
    await "a response from $url" has_logged client "^ok $url"
done
await "a response from the API server" has_logged client 'kubernetes.default.* HTTP request to an HTTPS server'
require_clear_text
