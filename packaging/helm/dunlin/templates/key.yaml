{{- /*
The key is generated once. An upgrade copies it, also to namespaces that are new in the list, and fails if it cannot.
The Secrets outlive the release, because running pods need the key whenever a container restarts.
*/}}
{{- if not .Values.existingSecret }}
{{- $namespaces := include "dunlin.namespaces" . | splitList " " }}
{{- $key := "" }}
{{- $holder := "" }}
{{- range $namespaces }}
  {{- $found := dig "data" "cluster.key" "" (lookup "v1" "Secret" . "dunlin-key") }}
  {{- if and $found $key (ne $found $key) }}
    {{- fail (printf "the Secret dunlin-key differs between the namespaces %s and %s: finish the key rotation, or delete the obsolete Secret" $holder .) }}
  {{- else if $found }}
    {{- $key = $found }}
    {{- $holder = . }}
  {{- end }}
{{- end }}
{{- if not $key }}
  {{- if not (or (lookup "v1" "Namespace" "" .Release.Namespace) (lookup "v1" "Namespace" "" "default")) }}
    {{- fail "without access to the cluster, each rendering would generate another key: create a Secret with the entry cluster.key in each namespace, and set existingSecret to its name" }}
  {{- else if .Release.IsUpgrade }}
    {{- fail (printf "found no Secret dunlin-key in %s, and an upgrade never generates a key: restore the Secret, or set existingSecret" (join ", " $namespaces)) }}
  {{- end }}
  {{- $key = printf "%s\n" (randBytes 32) | b64enc }}
{{- end }}
{{- range $namespaces }}
---
apiVersion: v1
kind: Secret
metadata:
  name: dunlin-key
  namespace: {{ quote . }}
  labels: {{ include "dunlin.labels" $ }}
  annotations: {helm.sh/resource-policy: keep}
data: {cluster.key: {{ quote $key }}}
{{- end }}
{{- end }}
