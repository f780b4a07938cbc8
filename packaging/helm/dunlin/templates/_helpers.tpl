{{/* The namespaces of the overlay, separated by spaces. */}}
{{- define "dunlin.namespaces" -}}
{{ .Values.namespaces | default (list .Release.Namespace) | sortAlpha | join " " }}
{{- end }}

{{/* The name of the cluster-wide objects. A namespace's name has no dot, so no two releases have the same one. */}}
{{- define "dunlin.policyName" -}}
dunlin.{{ .Release.Namespace }}.{{ .Release.Name }}
{{- end }}

{{- define "dunlin.labels" -}}
{app.kubernetes.io/name: dunlin, app.kubernetes.io/instance: {{ quote .Release.Name }}, app.kubernetes.io/managed-by: {{ .Release.Service }}}
{{- end }}

{{/* Selects the namespaces of the overlay. */}}
{{- define "dunlin.namespaceSelector" -}}
{matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: {{ include "dunlin.namespaces" . | splitList " " | toJson }}}]}
{{- end }}

{{- define "dunlin.mutationApi" -}}
{{- $version := .Values.admission.apiVersion }}
{{- range list "v1" "v1beta1" "v1alpha1" }}
  {{- if and (not $version) ($.Capabilities.APIVersions.Has (printf "admissionregistration.k8s.io/%s/MutatingAdmissionPolicy" .)) }}
    {{- $version = . }}
  {{- end }}
{{- end }}
{{- if not $version }}
  {{- fail "the cluster does not serve MutatingAdmissionPolicy, which needs Kubernetes 1.36 or the feature gate of that name: set admission.enabled=false, and add the agent with the Kustomize component packaging/kubernetes-encryption. To render the chart without a cluster, set admission.apiVersion" }}
{{- end -}}
admissionregistration.k8s.io/{{ $version }}
{{- end }}

{{/* The variable "mode" of the policies for pods. The pod's label takes precedence over the namespace's. */}}
{{- define "dunlin.modeVariable" -}}
- name: mode
  expression: >-
    object.metadata.?labels["dunlin/encryption"].or(namespaceObject.metadata.?labels["dunlin/encryption"]).orValue("off")
{{- end }}

{{/*
A CEL expression that puts the text .option before the value of the environment variable .name, in the container "c".

A single literal value is edited in place. Any other value is known only to the kubelet, which evaluates "env" in order,
lets a later entry replace an earlier one, and skips an optional reference that does not resolve. The variable is therefore
  1. defined as empty, because a reference to an undefined variable would stay in the text, and stop Java,
  2. read from each source in "envFrom",
  3. set by the container's own entries, and
  4. extended.
*/}}
{{- define "dunlin.prependOption" -}}
c.env.filter(e, e.name == {{ .name }}).map(e, has(e.valueFrom)) == [false]
? c.env.map(e, e.name != {{ .name }} ? e : dyn({"name": dyn(e.name), "value": dyn({{ .option }} + " " + e.?value.orValue(""))}))
: size(c.envFrom) == 0 && !c.env.exists(e, e.name == {{ .name }})
? c.env + [dyn({"name": dyn({{ .name }}), "value": dyn({{ .option }})})]
: [dyn({"name": {{ .name }}})]
  + c.envFrom.filter(s, {{ .name }}.startsWith(s.?prefix.orValue("")) && {{ .name }} != s.?prefix.orValue("")).map(s, dyn({
      "name": dyn({{ .name }}),
      "valueFrom": dyn({(has(s.secretRef) ? "secretKeyRef" : "configMapKeyRef"): {
        "name": dyn(has(s.secretRef) ? s.secretRef.name : s.configMapRef.name),
        "key": dyn({{ .name }}.substring(size(s.?prefix.orValue("")))),
        "optional": dyn(true)}})}))
  + c.env
  + [dyn({"name": dyn({{ .name }}), "value": dyn({{ .option }} + " $(" + {{ .name }} + ")")})]
{{- end }}

{{/* A CEL expression for the probes and hooks of the container "c". */}}
{{- define "dunlin.handlers" -}}
[c.?startupProbe, c.?livenessProbe, c.?readinessProbe, c.?lifecycle.?postStart, c.?lifecycle.?preStop].filter(h, h.hasValue()).map(h, h.value())
{{- end }}

{{/* The image's tag. Helm reads a number as a float, and would print a large one with an exponent. */}}
{{- define "dunlin.imageTag" -}}
{{ kindIs "float64" .Values.image.tag | ternary (int64 .Values.image.tag) .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* A CEL literal for requests and limits, whose quantities must all be strings. */}}
{{- define "dunlin.quantities" -}}
{{- $all := dict }}
{{- range $kind, $amounts := . }}
  {{- $texts := dict }}
  {{- range $name, $amount := $amounts }}{{ $_ := set $texts $name (toString $amount) }}{{ end }}
  {{- $_ := set $all $kind $texts }}
{{- end }}
{{- toJson $all }}
{{- end }}
