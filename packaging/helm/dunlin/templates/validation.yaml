{{- /*
Refuses an unknown mode, and a strict pod that is not protected or could never become ready. The API server validates after
all mutations. The bindings exclude permissive pods, so not even an error in an expression can refuse one.
*/}}
{{- if .Values.admission.enabled }}
{{- $name := include "dunlin.policyName" . }}
{{- $isChecked := `[{key: dunlin/encryption, operator: Exists}, {key: dunlin/encryption, operator: NotIn, values: [permissive, "off"]}]` }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{ include "dunlin.labels" . }}
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector: {{ include "dunlin.namespaceSelector" . }}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  variables:
    {{- include "dunlin.modeVariable" . | nindent 4 }}
    - name: containers
      expression: object.spec.?initContainers.orValue([]) + object.spec.containers
    - name: strictContainers
      expression: >-
        variables.containers.filter(c, c.?env.orValue([]).exists(e, e.?value.orValue("").contains("/dunlin-agent.jar=kubernetes=strict")))
    # A pod with the label dunlin/member brings its own agent. If that is private, it also keeps outsiders out.
    - name: isProtected
      expression: >-
        !object.spec.?hostNetwork.orValue(false) && object.spec.?volumes.orValue([]).exists(v, v.name == "dunlin") && (
          object.metadata.?labels["dunlin/peer"].orValue("") == "strict" && size(variables.strictContainers) > 0
          || object.metadata.?labels["dunlin/member"].hasValue()
            && variables.containers.exists(c, c.?env.orValue([]).exists(e, e.name == "DUNLIN_PRIVATE" && e.?value.orValue("") == "true")))
    - name: obstacle
      expression: >-
        string(object.metadata.?annotations["dunlin/skipped"].orValue(
          object.metadata.?labels["dunlin/peer"].hasValue() || object.metadata.?labels["dunlin/member"].hasValue()
          ? "it already has the label dunlin/peer or dunlin/member, but no strict agent" : "the agent could not be added"))
    - name: unreachable
      expression: >-
        variables.strictContainers
          .filter(c, !c.env.exists(e, e.name == "DUNLIN_HOST_PORT"))
          .filter(c, {{ include "dunlin.handlers" . }}
            .exists(h, has(h.grpc) || h.?httpGet.?scheme.orValue("") == "HTTPS" && h.httpGet.?host.orValue("") == ""))
          .map(c, string(c.name))
  validations:
    - expression: variables.mode == "strict"
      messageExpression: >-
        "the label dunlin/encryption of the " + (object.metadata.?labels["dunlin/encryption"].hasValue() ? "pod" : "namespace")
        + " is \"" + string(variables.mode) + "\": expected permissive, strict or off"
    - expression: variables.mode != "strict" || variables.isProtected
      messageExpression: >-
        "Dunlin cannot make this pod strict, because " + variables.obstacle
        + (variables.obstacle.contains("dunlin/mount-token") ? "" : ": change that, or label the pod with dunlin/encryption=off")
    - expression: variables.mode != "strict" || size(variables.unreachable) == 0
      messageExpression: >-
        "the container " + variables.unreachable[0] + " has an HTTPS or gRPC probe or hook, which a strict pod cannot answer: use httpGet"
        + " without TLS, tcpSocket or exec, or set DUNLIN_HOST_PORT in its env to that port, which then stays open to outsiders"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}.by-pod
  labels: {{ include "dunlin.labels" . }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  matchResources:
    objectSelector: {matchExpressions: {{ $isChecked }}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}.by-namespace
  labels: {{ include "dunlin.labels" . }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  matchResources:
    objectSelector: {matchExpressions: [{key: dunlin/encryption, operator: DoesNotExist}]}
    namespaceSelector: {matchExpressions: {{ $isChecked }}}
{{- end }}
