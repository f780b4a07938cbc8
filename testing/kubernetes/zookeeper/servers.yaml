apiVersion: v1
kind: Service
metadata: {name: zk}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: zk}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zk}
spec:
  serviceName: zk
  replicas: 3
  minReadySeconds: 5 # A server listens before it has caught up.
  selector: {matchLabels: {app: zk}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  template:
    metadata: {labels: {app: zk}}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: zk
          image: localhost/clusters:1
          args:
            - com.example.clusters.ZooKeeperMember
            - $(POD_NAME).zk.$(NAMESPACE).svc.cluster.local
            - zk-0.zk.$(NAMESPACE).svc.cluster.local
            - zk-1.zk.$(NAMESPACE).svc.cluster.local
            - zk-2.zk.$(NAMESPACE).svc.cluster.local
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
          readinessProbe: {tcpSocket: {port: 2181}, periodSeconds: 2}
          workingDir: /data
          volumeMounts: [{name: data, mountPath: /data}]
          resources: {limits: {memory: 512Mi}}
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
