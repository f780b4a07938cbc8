apiVersion: apps/v1
kind: Deployment
metadata: {name: client}
spec:
  selector: {matchLabels: {app: client}}
  template:
    metadata: {labels: {app: client}}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: client
          image: localhost/shop:1
          args: [com.example.shop.Client, "http://web:8080/", "http://web.shop:8080/", "http://web.shop.svc.cluster.local:8080/"]
          resources: {limits: {memory: 384Mi}}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
