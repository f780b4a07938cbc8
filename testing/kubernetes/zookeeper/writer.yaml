apiVersion: apps/v1
kind: Deployment
metadata: {name: writer}
spec:
  selector: {matchLabels: {app: writer}}
  template:
    metadata: {labels: {app: writer}}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: writer
          image: localhost/clusters:1
          args: [com.example.clusters.Client, zookeeper, $(PAYLOAD), zk-0.zk, zk-1.zk.$(NAMESPACE), zk-2.zk.$(NAMESPACE).svc]
          env:
            - {name: PAYLOAD, valueFrom: {configMapKeyRef: {name: writer, key: payload}}}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
          stdin: true
          resources: {limits: {memory: 512Mi}}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
