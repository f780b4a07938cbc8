# A JVM from exec is encrypted while it is alone in its pod, and gives the pairing port up when the pod's own server starts.
# Needs: programs
ignore_capture # The visitor continues in clear text.
{
    service other other
    server other 1
    service web web
    bare_pod web 'until [ -e /tmp/go ]; do sleep 1; done; exec run Server'
} | apply
await_rollout
kubectl wait pod/web --for=condition=Ready --timeout="${PATIENCE_SECONDS}s" >/dev/null

in_web() { # SCRIPT
    kubectl exec web --container main -- sh -c "$1"
}

status_of() { # POD TEXT
    kubectl exec "$1" --container main -- java -jar /dunlin/dunlin-agent.jar status 2>&1 | grep "$2"
}

# An orphan would be adopted by the container's first process, so the command stays attached.
start_on 1 visitor kubectl --kubeconfig=kubeconfig exec web --container main -- sh -c 'exec run Client http://other:8080/ >/tmp/visitor 2>&1'
await "the visitor's encrypted calls" status_of web 'paired with: other'
in_web 'touch /tmp/go'
await "the server to become the member" has_logged web 'is permissive at'
await "the visitor to step aside" in_web "grep 'own program needs port 7948' /tmp/visitor"
client http://web:8080/ | apply
await "encrypted calls to the server" status_of "$(pods client)" 'paired with: web'
await "the report of the visitor's clear text" status_of "$(pods other)" '^problem: traffic is not encrypted from pod web'
