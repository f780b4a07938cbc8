# At most 10 lines add Dunlin to a running Spring Boot Deployment, with the same image and URLs.
applications() {
    kubectl get deployments --output 'jsonpath={..containers[*].image} {..containers[*].args}'
}

# Prints the resident memory of each replica of web, in MiB.
memory() {
    local n
    for n in "${NODES[@]}"; do
        on "$n" ps -C java -ww -o rss=,args= | awk '/shop.Web/ { printf "%d ", $1 / 1024 }'
    done
}

lines=$(cat examples/kubernetes/*.yaml | grep -c '# Dunlin$')
[ "$lines" -le 10 ] || fail "Dunlin takes $lines lines: expected at most 10"
deploy_plain_example
before=$(applications)
start_counting_calls
say "without Dunlin, the replicas take $(memory)MiB"

# The page's order: first the service with an open port, then its callers, and then the port is closed.
deploy_web_with_ingress
await_rollout
deploy_client client
await_rollout
await_balanced
require_clear_text
start_capture
deploy_example
report_calls "the conversion"
[ "$(applications)" = "$before" ] || fail "the images or URLs have changed from $before to $(applications)"
say "with $lines more lines, the replicas take $(memory)MiB"
