# The chart keeps its key, lets only its own namespaces read Services, and coexists with another release.
# shellcheck disable=SC2154 # The caller sets $home and $namespace.
chart=$home/packaging/helm/dunlin second=$namespace-b separate=$namespace-c

key_of() { # NAMESPACE
    kubectl --namespace "$1" get secret dunlin-key --output 'jsonpath={.data.cluster\.key}' | base64 -d
}

may() { # ACCOUNT_NAMESPACE VERB RESOURCE
    kubectl auth can-i "$2" "$3" --as "system:serviceaccount:$1:any" || true
}

admitted() { # NAMESPACE
    bare_pod any true | kubectl --namespace "$1" create --dry-run=server --output yaml -f -
}

is_admitted_with() { # NAMESPACE TEXT
    admitted "$1" | grep -F -- "$2"
}

helm lint --quiet --strict "$chart" --set existingSecret=own,admission.apiVersion=v1
version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$home/pom.xml")
for file in packaging/helm/dunlin/Chart.yaml packaging/kubernetes-encryption/steps/finish.yaml; do
    grep -qE "(appVersion: |dunlin-agent:)$version\$" $file || fail "$file does not name the version $version"
done
require_refusal 'set existingSecret' helm template "$chart" --set admission.enabled=false
require_refusal 'set admission.enabled=false' helm template "$chart" --set existingSecret=own
require_refusal 'namespace.* not allowed' helm template "$chart" --set namespace=shop
require_equal "the policy's API on a newer cluster" "$(helm template "$chart" --set existingSecret=own --show-only templates/mutation.yaml \
    --api-versions=admissionregistration.k8s.io/v1{beta1,}/MutatingAdmissionPolicy | grep ^apiVersion | sort -u)" \
    'apiVersion: admissionregistration.k8s.io/v1'

create_namespace "$second"
create_namespace "$separate"
install_chart
key=$(key_of "$namespace")
kubectl delete configmap dunlin-java >/dev/null # Chart 0.8.0 has none.
require_refusal 'set confirmJava25=true' install_chart
install_chart --set confirmJava25=true
require_equal "the key's length" "$(base64 -d <<<"$key" | wc -c)" 32
install_chart --set "namespaces={$second,$namespace}"
require_equal "the keys after an upgrade" "$(key_of "$namespace") $(key_of "$second")" "$key $key"
require_equal "the namespaces" "$(kubectl get configmap dunlin-namespaces --output 'jsonpath={.data.namespaces}')" "$namespace $second"
for resource in services endpointslices; do
    require_equal "access to $resource" "$(may "$second" list $resource) $(may "$second" watch $resource) $(may "$second" create $resource)" "yes yes no"
    require_equal "a stranger's access to $resource" "$(may "$separate" list $resource)" no
done
require_equal "access to Secrets" "$(may "$namespace" get secrets)" no

await_admission "$second"
! is_agent_added "$separate" || fail "a pod outside the overlay has got the agent"
install_chart --namespace "$separate" --set 'existingSecret=own,image.repository=example/agent,image.tag=7,image.pullSecrets={login}'
await_admission "$separate"
for text in 'image: example/agent:7' 'name: own' '- name: login'; do
    is_admitted_with "$separate" "$text" >/dev/null || fail "the second release's pod lacks '$text'"
    ! is_admitted_with "$namespace" "$text" || fail "the first release's pod has '$text'"
done
require_refusal 'not found' key_of "$separate"
require_refusal 'cannot be imported' helm install third "$chart"
helm uninstall dunlin --namespace "$separate" >/dev/null

helm uninstall dunlin >/dev/null
install_chart --set "namespaces={$second,$namespace}"
require_equal "the key after a second installation" "$(key_of "$namespace")" "$key"
kubectl patch secret dunlin-key --patch '{"stringData": {"cluster.key": "other"}}' >/dev/null
require_refusal 'differs between' install_chart --set "namespaces={$second,$namespace}"
kubectl delete secret dunlin-key >/dev/null
require_refusal 'never generates a key' install_chart --set "namespaces={$namespace}"
ignore_capture
