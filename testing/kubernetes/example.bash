# The steps of the scenarios that deploy examples/kubernetes, in the namespace "shop".
# shellcheck disable=SC2154 # The caller sets $home and $work.

# Runs the first command of a page that contains each text, so that the page cannot go out of date.
run_from() { # PAGE TEXT...
    local text line
    for text in "${@:2}"; do
        line=$(grep '^    ' "$home/$1" | grep -Fm 1 -- "$text") || fail "$1 has no command with '$text'"
        eval "$line"
    done
}

from_page() { # TEXT...
    run_from docs/library/kubernetes.md "$@"
}

from_reference() { # TEXT...
    run_from docs/reference/kubernetes-component.md "$@"
}

label_example_namespace() {
    from_page 'helm install' 'label namespace shop dunlin/encryption=permissive' >/dev/null
    await_admission
}

# ---- With the component packaging/kubernetes

create_component_key() {
    from_reference '> cluster.key' 'create secret' >/dev/null
}

deploy_component_example() {
    from_reference 'apply -k' >/dev/null
    await_rollout
    await_balanced
}

# Deploys a copy of the example's client as another service, optionally with other URLs.
deploy_client() { # NAME [URL...]
    local urls=${*:2}
    kubectl kustomize examples/kubernetes/component | sed -E "s/: client$/: $1/" |
        sed -E "${urls:+/http:..web\\.shop/d; s|http://web:8080/|${urls// /\\n        - }|}" |
        kubectl apply --selector 'dunlin/service!=web' -f - >/dev/null
}

# Deploys only web, with the variables that open its port for ingress.
deploy_web_with_ingress() {
    kubectl kustomize examples/kubernetes/component |
        sed -E 's/^( *)  value: client:8080/& outside:8080\n\1- {name: DUNLIN_HOST_PORT, value: "8080"}/' |
        kubectl apply --selector 'dunlin/service!=client' -f - >/dev/null
}

# Starts a program of the example on h3, which reaches the nodes only on TCP port 30946. It logs to NAME.log.
start_outside() { # NAME AGENT_OPTIONS CLASS ARGUMENT...
    if [ ! -e image ]; then
        mkdir image
        tar -xOf "$work/shop.tar" "./$(tar -xOf "$work/shop.tar" ./manifest.json | sed 's/.*"Layers": \["\(.*\)".*/\1/')" | tar -xzC image
        on 3 nft 'table inet firewall { chain out { type filter hook output priority 0; policy drop; oif lo accept; tcp dport 30946 accept; }; }'
    fi
    from_reference outside.yaml >/dev/null
    start_on 3 "$1" env HOSTNAME="$1" image/java/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx96m -Djava.io.tmpdir=/run \
        "-javaagent:$AGENT=name=$1,join=192.168.39.1:30946,$2" -cp 'image/app/classes:image/app/lib/*' "com.example.shop.$3" "${@:4}"
}
