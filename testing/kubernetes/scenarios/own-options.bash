# A container keeps its own JVM options, whether they come from a value, a reference, envFrom, or nowhere.
# Needs: programs control
declare -A expected=([value]=value [reference]=map [source]=secret [prefix]=prefix [order]=value [missing]=none [variable]=value)
own='{name: JDK_JAVA_OPTIONS, value: -Dprofile=value}'
reference() { # CONFIG_MAP
    echo "{name: JDK_JAVA_OPTIONS, valueFrom: {configMapKeyRef: {name: $1, key: JDK_JAVA_OPTIONS, optional: true}}}"
}

kubectl create configmap options --from-literal=JDK_JAVA_OPTIONS='-Xss1m -Dprofile=map' --from-literal=OPTIONS=-Dprofile=prefix >/dev/null
kubectl create secret generic options --from-literal=JDK_JAVA_OPTIONS=-Dprofile=secret >/dev/null
{
    VARIABLES=$own server value 1
    VARIABLES=$(reference options) server reference 1
    server source 1 'envFrom: [{configMapRef: {name: options}}, {secretRef: {name: options}}]'
    server prefix 1 'envFrom: [{prefix: JDK_JAVA_, configMapRef: {name: options}}]'
    VARIABLES=$own server order 1 'envFrom: [{configMapRef: {name: options}}]'
    VARIABLES=$(reference absent) server missing 1 'envFrom: [{secretRef: {name: absent, optional: true}}]'
    VARIABLES=$own server variable 1 | sed 's|metadata: {labels|metadata: {annotations: {dunlin/options-variable: JAVA_TOOL_OPTIONS}, labels|'
} | apply
await_rollout
for app in "${!expected[@]}"; do
    require_equal "the profile of $app" "$(fetch "$app" http://127.0.0.1:8080/profile)" "${expected[$app]}"
    ! has_dunlin || await "the agent in $app" has_logged "$app" 'Picked up .*-javaagent:/dunlin/'
done
ignore_capture
