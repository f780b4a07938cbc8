{{- /*
The agent of chart 0.8.0 ran on older JVMs than this one does. A permissive pod on such a JVM would turn to clear text with its
next restart, so an upgrade from that chart needs consent. Only later charts have this ConfigMap.
*/}}
{{- $name := printf "%s-java" .Release.Name }}
{{- if and .Release.IsUpgrade (not .Values.confirmJava25) (not (lookup "v1" "ConfigMap" .Release.Namespace $name)) }}
  {{- fail "the agent now needs Java 25. On an older JVM, a permissive pod would send clear text, and a strict one would not start. Upgrade the JVMs of all labeled pods, and then set confirmJava25=true (upgrade step \"Upgrade to Java 25\")" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "dunlin.labels" . }}
data: {oldest: "25"}
