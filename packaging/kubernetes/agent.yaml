apiVersion: apps/v1
kind: Deployment
metadata: {name: any}
spec:
  template:
    metadata:
      labels: {dunlin/member: "true"}
      annotations: {dunlin/join: dunlin}
    spec:
      volumes:
        - {name: dunlin, emptyDir: {}}
        - {name: dunlin-key, secret: {secretName: dunlin}}
      initContainers:
        - name: dunlin-agent
          image: localhost/dunlin-agent:0.8.0-SNAPSHOT
          volumeMounts: [{name: dunlin, mountPath: /dunlin}]
          resources:
            requests: {cpu: 10m}
            limits: {cpu: "1", memory: 64Mi}
          securityContext:
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
      containers:
        - name: dunlin-application
          ports: [{name: dunlin-status, containerPort: 7947}]
          volumeMounts:
            - {name: dunlin, mountPath: /dunlin}
            - {name: dunlin-key, mountPath: /etc/dunlin, readOnly: true}
          env:
            - {name: DUNLIN_POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: DUNLIN_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: DUNLIN_SERVICE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['dunlin/service']"}}}
            - {name: DUNLIN_OVERLAY_NAME, valueFrom: {configMapKeyRef: {name: dunlin, key: overlay-names}}}
            - {name: DUNLIN_KUBERNETES_DOMAIN, value: $(DUNLIN_POD_NAMESPACE).svc.cluster.local}
            - {name: DUNLIN_PRIVATE, value: "true"}
            - {name: DUNLIN_KEY_FILE, value: /etc/dunlin/cluster.key}
            - {name: DUNLIN_JOIN, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['dunlin/join']"}}}
            - {name: DUNLIN_WAIT, value: 2m} # CoreDNS may cache an obsolete answer for 30 s.
            - {name: DUNLIN_CIPHER_DIRECTORY, value: /dunlin}
            - {name: DUNLIN_STATUS_PORT, value: "7947"}
