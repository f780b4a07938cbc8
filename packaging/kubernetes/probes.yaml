- op: add
  path: /spec/template/spec/containers/0/startupProbe
  value: {httpGet: {path: /livez, port: dunlin-status}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 180}
- op: add
  path: /spec/template/spec/containers/0/livenessProbe
  value: {httpGet: {path: /livez, port: dunlin-status}, timeoutSeconds: 5}
- op: add
  path: /spec/template/spec/containers/0/readinessProbe
  value: {httpGet: {path: /readyz, port: dunlin-status}, periodSeconds: 2, timeoutSeconds: 5}
