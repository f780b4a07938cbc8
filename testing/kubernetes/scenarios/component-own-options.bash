# The component keeps a container's own JDK_JAVA_OPTIONS, also from a ConfigMap.
# Needs: example
create_component_key
kubectl create configmap options --from-literal=options=-Dprofile=map >/dev/null
mkdir own
cat >own/kustomization.yaml <<END
namespace: shop
resources: [web.yaml, client.yaml]
components: [../packaging/kubernetes]
configMapGenerator: [{name: dunlin, literals: [overlay-names=web]}]
END
cp examples/kubernetes/component/client.yaml own
sed -E 's/^( *)- \{name: DUNLIN_ALLOW_FROM.*/&\n\1- {name: JDK_JAVA_OPTIONS, valueFrom: {configMapKeyRef: {name: options, key: options}}}/' \
    examples/kubernetes/component/web.yaml >own/web.yaml
kubectl apply -k own >/dev/null

await_rollout
await_balanced
has_logged web 'JDK_JAVA_OPTIONS: -javaagent:/dunlin/dunlin-agent.jar -Dprofile=map$' 2 || fail "web has lost its own option"
