# Programs without the agent still reach a service: a front end, a scraper, a NodePort, a port forward, and an init container.
# Needs: programs control
{
    service web web 'type: NodePort, ports: [{port: 8080}]'
    server web 1
    outsider
    SPEC="initContainers: [{name: wait, image: 'localhost/programs:1', securityContext: $RESTRICTED,
        command: [sh, -c, 'until timeout 3 wget -qO- http://web:8080/; do sleep 1; done']}]" client http://web:8080/
} | apply
await_rollout
await_balanced
start_counting_calls

port=$(kubectl get service web --output 'jsonpath={..nodePort}')
start_on 1 port-forward kubectl --kubeconfig=kubeconfig port-forward service/web $((port - 10000)):8080
await "the front end's call" fetch outsider http://web:8080/
await "the scraper's call" fetch outsider "http://$(field web podIP):8080/metrics"
await "a call to the NodePort" on 3 curl --fail --max-time 3 --noproxy '*' "http://192.168.39.2:$port/"
await "a call through the port forward" on 1 curl --fail --max-time 3 --noproxy '*' "http://127.0.0.1:$((port - 10000))/"
require_no_failed_call "beside the neighbors"
