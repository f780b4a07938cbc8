{{- /* The objects through which agents learn which pods have an agent, and which pods a Service leads to. */}}
{{- $namespaces := include "dunlin.namespaces" . | splitList " " }}
{{- range $namespace := $namespaces }}
{{- range list "permissive" "strict" }}
---
apiVersion: v1
kind: Service
metadata:
  name: dunlin-{{ . }}
  namespace: {{ quote $namespace }}
  labels: {{ include "dunlin.labels" $ }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {dunlin/peer: {{ . }}}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: dunlin-namespaces
  namespace: {{ quote $namespace }}
  labels: {{ include "dunlin.labels" $ }}
data: {namespaces: {{ join " " $namespaces | quote }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dunlin-discovery
  namespace: {{ quote $namespace }}
  labels: {{ include "dunlin.labels" $ }}
rules:
  - {apiGroups: [""], resources: [services], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dunlin-discovery
  namespace: {{ quote $namespace }}
  labels: {{ include "dunlin.labels" $ }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: dunlin-discovery}
subjects:
  {{- range $namespaces }}
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:serviceaccounts:{{ . }}"}
  {{- end }}
{{- end }}
