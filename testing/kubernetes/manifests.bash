# Prints ordinary manifests for the image of programs/. Dunlin adds only the pods' label, and the control lacks even that.
# These variables change a pod:
#   MODE       the value of dunlin/encryption, which is permissive by default; "none" leaves the label out
#   VARIABLES  more elements of the container's env
#   SPEC       more lines of the pod's spec

readonly RESTRICTED_POD='{runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}'
readonly RESTRICTED='{allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}'

indent() { # COLUMNS
    sed "s/^/$(printf "%$1s")/"
}

service() { # NAME APP [SPEC]
    printf '%s\n' --- 'apiVersion: v1' 'kind: Service' "metadata: {name: $1}" "spec: {selector: {app: $2}, ${3:-ports: [{port: 8080\}]}}"
}

# Prints a pod's metadata and spec. Each line is added to its container.
pod_template() { # APP COMMAND [LINE...]
    local label=
    ! has_dunlin || [ "${MODE:-}" = none ] || label="dunlin/encryption: '${MODE:-permissive}'"
    cat <<END
metadata: {${NAME:+name: $NAME, }labels: {app: $1, $label}}
spec:
  securityContext: $RESTRICTED_POD
  terminationGracePeriodSeconds: 10
$(indent 2 <<<"${SPEC:-}")
  containers:
    - name: main
      image: localhost/programs:1
      command: [sh, -c, "$2"]
      securityContext: $RESTRICTED
      env: [{name: PAYLOAD, value: $PAYLOAD}, {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}, ${VARIABLES:-}]
END
    printf '      %s\n' "${@:3}"
}

bare_pod() { # APP COMMAND [LINE...]
    printf '%s\n' --- 'apiVersion: v1' 'kind: Pod'
    NAME=${NAME:-$1} pod_template "$@"
}

workload() { # KIND LINE APP REPLICAS COMMAND [LINE...]
    cat <<END
---
apiVersion: apps/v1
kind: $1
metadata: {name: $3}
spec:
  $2
  replicas: $4
  selector: {matchLabels: {app: $3}}
  template:
$(NAME='' pod_template "$3" "${@:5}" | indent 4)
END
}

deployment() { # APP REPLICAS COMMAND [LINE...]
    workload Deployment '' "$@"
}

stateful_set() { # SERVICE APP REPLICAS COMMAND [LINE...]
    workload StatefulSet "serviceName: $1" "${@:2}"
}

probe() { # readiness|liveness PATH [PORT]
    echo "$1Probe: {httpGet: {path: $2, port: ${3:-8080}}, periodSeconds: 2, timeoutSeconds: 5}"
}

pre_stop() {
    echo 'lifecycle: {preStop: {sleep: {seconds: 3}}}'
}

# Prints a Deployment of the program Server, with a readiness probe.
server() { # APP REPLICAS [LINE...]
    deployment "$1" "$2" 'exec run Server' "$(probe readiness /health)" "${@:3}"
}

client() { # URL...
    deployment client 1 "exec run Client $*"
}

# Prints a pod without a JVM and without the label.
outsider() {
    MODE=none bare_pod outsider "trap exit TERM; sleep 3600 & wait"
}
