{{- /*
Adds the agent to each new pod whose mode is permissive or strict. This policy never refuses a pod: validation.yaml refuses
a strict one that it has not protected. The elements of a CEL literal must have one type, which is why dyn() is so frequent.
*/}}
{{- if .Values.admission.enabled }}
{{- $api := include "dunlin.mutationApi" . }}
{{- $name := include "dunlin.policyName" . }}
apiVersion: {{ $api }}
kind: MutatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{ include "dunlin.labels" . }}
spec:
  failurePolicy: Ignore
  reinvocationPolicy: Never
  matchConstraints:
    namespaceSelector: {{ include "dunlin.namespaceSelector" . }}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  matchConditions:
    - name: is-not-a-static-pod
      expression: '!object.metadata.?annotations["kubernetes.io/config.mirror"].hasValue()'
    - name: has-no-agent
      expression: >-
        !(object.metadata.?labels["dunlin/member"].hasValue()
          || object.metadata.?labels["dunlin/peer"].hasValue() && object.spec.?volumes.orValue([]).exists(v, v.name == "dunlin-pod"))
  variables:
    {{- include "dunlin.modeVariable" . | nindent 4 }}
    - name: initContainers
      expression: object.spec.?initContainers.orValue([])
    - name: containers
      expression: variables.initContainers + object.spec.containers
    - name: optionsVariable
      expression: string(object.metadata.?annotations["dunlin/options-variable"].orValue("JDK_JAVA_OPTIONS"))

    # The agent needs a token. If the service account declines it, the API server has mounted none by now. Whoever has labeled
    # or annotated the pod itself has consented, but a namespace's label may be somebody else's.
    - name: declinesToken
      expression: >-
        !object.spec.?automountServiceAccountToken.orValue(variables.containers.exists(c,
          c.?volumeMounts.orValue([]).exists(m, m.mountPath == "/var/run/secrets/kubernetes.io/serviceaccount")))
        && !object.metadata.?labels["dunlin/encryption"].hasValue()
        && object.metadata.?annotations["dunlin/mount-token"].orValue("") != "true"

    # Why the pod cannot have the agent, or the empty string.
    - name: obstacle
      expression: >-
        object.spec.?hostNetwork.orValue(false) ? "it shares its node's address through hostNetwork"
        : object.spec.?os.?name.orValue("") == "windows" || object.spec.?nodeSelector["kubernetes.io/os"].orValue("") == "windows"
        ? "it runs on Windows"
        : object.spec.?volumes.orValue([]).exists(v, v.name in ["dunlin", "dunlin-pod"]) ? "it has a volume named dunlin or dunlin-pod"
        : variables.containers.exists(c, c.name == "dunlin-agent") ? "it has a container named dunlin-agent"
        : variables.containers.exists(c,
            (c.?volumeMounts.orValue([]).map(m, m.mountPath) + c.?volumeDevices.orValue([]).map(d, d.devicePath))
              .exists(path, path.matches("^/*(etc/*)?$|^/*(dunlin|etc/+dunlin-pod)(/|$)")))
        ? "one of its mounts overlaps /dunlin or /etc/dunlin-pod"
        : !variables.optionsVariable.matches("^[A-Za-z_][A-Za-z0-9_]*$")
        ? "its annotation dunlin/options-variable is not the name of a variable"
        : object.metadata.?labels["istio.io/dataplane-mode"].or(namespaceObject.metadata.?labels["istio.io/dataplane-mode"]).orValue("") == "ambient"
        ? "it is in Istio's ambient mesh, whose rules the overlay would bypass"
        : variables.containers.exists(c,
            (c.?command.orValue([]) + c.?args.orValue([]) + c.?env.orValue([]).map(e, e.?value.orValue("")))
              .exists(text, text.matches("-XX:([+]AutoCreateSharedArchive|AOTMode=on|ArchiveClassesAtExit=)")))
        ? "Java does not start with an agent and -XX:+AutoCreateSharedArchive, -XX:AOTMode=on or -XX:ArchiveClassesAtExit"
        : variables.declinesToken
        ? "the agent needs a service account token, and the pod or its service account has automountServiceAccountToken: false. Give"
          + " the pod its own label dunlin/encryption, or the annotation dunlin/mount-token=true"
        : ""

    # The kubelet's HTTP requests, as PORT/PATH. "$$" keeps the kubelet from expanding a variable in a path.
    - name: probes
      expression: >-
        variables.containers.map(c, {{ include "dunlin.handlers" . }}
          .filter(h, has(h.httpGet)).map(h, h.httpGet)
          .filter(get, get.?scheme.orValue("HTTP") == "HTTP" && get.?host.orValue("") == "")
          .map(get, (type(get.port) == string ? c.?ports.orValue([]).filter(p, p.?name.orValue("") == get.port).map(p, p.containerPort) : [get.port])
            .map(port, string(port) + (get.path.startsWith("/") ? "" : "/") + get.path.split("#")[0].replace(" ", "%20").replace("$", "$$"))
            .join(" "))
          .join(" "))
        .join(" ").split(" ").filter(probe, probe != "").join(" ")
    - name: environment
      expression: >-
        [dyn({"name": dyn("DUNLIN_POD_IP"), "valueFrom": dyn({"fieldRef": {"fieldPath": "status.podIP"}})}),
         dyn({"name": dyn("DUNLIN_NODE_IP"), "valueFrom": dyn({"fieldRef": {"fieldPath": "status.hostIP"}})})]
        + (variables.mode == "strict" ? [dyn({"name": "DUNLIN_PROBE", "value": string(variables.probes)})] : [])

    # The containers' new settings, in three steps. A container's own definition of one of the variables above is kept.
    - name: withEnvironment
      expression: >-
        variables.containers.map(c, {
          "path": dyn(variables.initContainers.exists(other, other.name == c.name)
            ? "/spec/initContainers/" + string(variables.initContainers.map(other, string(other.name)).indexOf(string(c.name)))
            : "/spec/containers/" + string(object.spec.containers.map(other, string(other.name)).indexOf(string(c.name)))),
          "mounts": dyn(c.?volumeMounts.orValue([]) + [
            dyn({"name": "dunlin", "mountPath": "/dunlin"}),
            dyn({"name": dyn("dunlin-pod"), "mountPath": dyn("/etc/dunlin-pod"), "readOnly": dyn(true)})]),
          "envFrom": dyn(c.?envFrom.orValue([])),
          "env": dyn(variables.environment.filter(e, !c.?env.orValue([]).exists(own, own.name == e.name)) + c.?env.orValue([]))})
    - name: agentOption
      expression: '"-javaagent:/dunlin/dunlin-agent.jar=kubernetes=" + string(variables.mode)'
    - name: withAgent
      expression: >-
        variables.withEnvironment.map(c, {"path": dyn(c.path), "envFrom": dyn(c.envFrom), "env": dyn(
          {{- include "dunlin.prependOption" (dict "name" "variables.optionsVariable" "option" "variables.agentOption") | nindent 10 }})})
    # Java 8, and a JVM that is created through JNI, ignore JDK_JAVA_OPTIONS, and would serve everybody. Both read _JAVA_OPTIONS.
    # Java 8 refuses an option there that later versions imply with any agent. The property only explains this in the log.
    - name: guardOption
      expression: '"-Ddunlin.strict=needs-Java-25 --add-modules=java.instrument " + variables.agentOption'
    - name: withGuard
      expression: >-
        variables.mode != "strict" || variables.optionsVariable != "JDK_JAVA_OPTIONS" ? dyn(variables.withAgent)
        : dyn(variables.withAgent.map(c, {"path": dyn(c.path), "env": dyn(
          {{- include "dunlin.prependOption" (dict "name" (quote "_JAVA_OPTIONS") "option" "variables.guardOption") | nindent 10 }})}))

    # Every source that can be missing is optional, so that a pod also starts after the chart has been uninstalled.
    - name: volumes
      expression: >-
        [dyn({"name": dyn("dunlin"), "emptyDir": dyn({})}),
         dyn({"name": dyn("dunlin-pod"), "projected": dyn({"defaultMode": dyn(292), "sources": dyn([
           dyn({"secret": {"name": dyn({{ .Values.existingSecret | default "dunlin-key" | quote }}), "optional": dyn(true),
             "items": dyn([{"key": "cluster.key", "path": "cluster.key"}])}}),
           dyn({"configMap": {"name": dyn("dunlin-namespaces"), "optional": dyn(true), "items": dyn([{"key": "namespaces", "path": "namespaces"}])}}),
           dyn({"configMap": {"name": dyn("kube-root-ca.crt"), "optional": dyn(true), "items": dyn([{"key": "ca.crt", "path": "ca.crt"}])}}),
           dyn({"serviceAccountToken": {"path": "token"}}),
           dyn({"downwardAPI": {"items": ["name", "namespace", "uid", "labels"].map(field,
             {"path": dyn(field), "fieldRef": dyn({"fieldPath": "metadata." + field})})}})])})})]

    # With the first container's CPU and memory, the init container satisfies the same LimitRange and ResourceQuota, and changes
    # neither the pod's effective resources nor its QoS class. It names a user only if it would inherit root, because OpenShift
    # assigns its own. It also has the first container's seccomp profile, because some of OpenShift's constraints allow none.
    - name: resources
      {{- with .Values.admission.resources }}
      expression: dyn({{ include "dunlin.quantities" . }})
      {{- else }}
      expression: object.spec.containers[0].?resources.orValue({})
      {{- end }}
    - name: initContainer
      expression: >-
        {"name": dyn("dunlin-agent"),
         "image": dyn({{ printf "%s:%s" .Values.image.repository (include "dunlin.imageTag" .) | quote }}),
         "imagePullPolicy": dyn({{ quote .Values.image.pullPolicy }}),
         "volumeMounts": dyn([{"name": "dunlin", "mountPath": "/dunlin"}]),
         "resources": dyn({
           "requests": {?"cpu": variables.resources.?requests.?cpu, ?"memory": variables.resources.?requests.?memory},
           "limits": {?"cpu": variables.resources.?limits.?cpu, ?"memory": variables.resources.?limits.?memory}}),
         "securityContext": dyn({
           ?"runAsUser": object.spec.?securityContext.?runAsUser.orValue(-1) == 0 ? optional.of(dyn(65534)) : optional.none(),
           "runAsNonRoot": dyn(true),
           "readOnlyRootFilesystem": dyn(true),
           "allowPrivilegeEscalation": dyn(false),
           "capabilities": dyn({"drop": ["ALL"]}),
           ?"seccompProfile": object.spec.containers[0].?securityContext.?seccompProfile.optMap(profile, dyn(profile))})}

    # The cluster autoscaler removes no node on which a pod has an emptyDir that this annotation does not list.
    - name: evictable
      expression: '"cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"'
  mutations:
    # There is only one mutation, so that an error cannot leave a pod with a part of the changes.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          (has(object.metadata.annotations) ? [] : [JSONPatch{op: "add", path: "/metadata/annotations", value: {}}])
          + (variables.obstacle != ""
            ? [JSONPatch{op: "add", path: "/metadata/annotations/dunlin~1skipped", value: variables.obstacle}]
            : (has(object.metadata.labels) ? [] : [JSONPatch{op: "add", path: "/metadata/labels", value: {}}])
              + (has(object.spec.initContainers) ? [] : [JSONPatch{op: "add", path: "/spec/initContainers", value: []}])
              + variables.withEnvironment.map(c, JSONPatch{op: "add", path: c.path + "/volumeMounts", value: c.mounts})
              + variables.withGuard.map(c, JSONPatch{op: "add", path: c.path + "/env", value: c.env})
              {{- with .Values.image.pullSecrets }}
              + [JSONPatch{op: "add", path: "/spec/imagePullSecrets", value: object.spec.?imagePullSecrets.orValue([])
                  + {{ toJson . }}.filter(name, !object.spec.?imagePullSecrets.orValue([]).exists(own, own.?name.orValue("") == name))
                    .map(name, dyn({"name": name}))}]
              {{- end }}
              + [JSONPatch{op: "add", path: "/spec/initContainers/0", value: variables.initContainer},
                 JSONPatch{op: "add", path: "/spec/volumes", value: object.spec.?volumes.orValue([]) + variables.volumes},
                 JSONPatch{op: "add", path: "/metadata/labels/dunlin~1peer", value: variables.mode},
                 JSONPatch{op: "add", path: "/metadata/annotations/" + jsonpatch.escapeKey(variables.evictable),
                   value: object.metadata.?annotations[variables.evictable].optMap(own, own + ",").orValue("") + "dunlin"}])
---
apiVersion: {{ $api }}
kind: MutatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}.by-pod
  labels: {{ include "dunlin.labels" . }}
spec:
  policyName: {{ $name }}
  matchResources:
    objectSelector: {matchExpressions: [{key: dunlin/encryption, operator: In, values: [permissive, strict]}]}
---
apiVersion: {{ $api }}
kind: MutatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}.by-namespace
  labels: {{ include "dunlin.labels" . }}
spec:
  policyName: {{ $name }}
  matchResources:
    objectSelector: {matchExpressions: [{key: dunlin/encryption, operator: DoesNotExist}]}
    namespaceSelector: {matchExpressions: [{key: dunlin/encryption, operator: In, values: [permissive, strict]}]}
{{- end }}
