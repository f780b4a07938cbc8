apiVersion: apps/v1
kind: Deployment
metadata:
  name: writer
  labels: {dunlin/service: writer, dunlin/probes: keep}
spec:
  selector: {matchLabels: {app: writer}}
  template:
    metadata: {labels: {app: writer}}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: writer
          image: localhost/clusters:1
          args: [com.example.clusters.Client, zookeeper, confidential, zk-0.zk, zk-1.zk.shop, zk-2.zk.shop.svc]
          stdin: true
          resources: {limits: {memory: 512Mi}}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
