# A pod that the private Kustomize component of release 0.8.0 has made. Its workload keeps creating such pods until it has
# moved to the label, so the chart must neither change nor refuse it.
apiVersion: v1
kind: Pod
metadata:
  name: web
  labels: {app: web, dunlin/member: "true", dunlin/service: web}
  annotations: {dunlin/join: dunlin}
spec:
  volumes:
    - {name: dunlin, emptyDir: {}}
    - {name: dunlin-key, secret: {secretName: dunlin}}
  initContainers:
    - {name: dunlin-agent, image: "localhost/dunlin-agent:0.8.0", volumeMounts: [{name: dunlin, mountPath: /dunlin}]}
  containers:
    - name: web
      image: localhost/shop:1
      ports: [{name: dunlin-status, containerPort: 7947}]
      readinessProbe: {httpGet: {path: /readyz, port: dunlin-status}}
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
        - {name: DUNLIN_WAIT, value: 2m}
        - {name: DUNLIN_CIPHER_DIRECTORY, value: /dunlin}
        - {name: DUNLIN_STATUS_PORT, value: "7947"}
        - {name: OWN_JAVA_OPTIONS}
        - {name: JDK_JAVA_OPTIONS, value: -javaagent:/dunlin/dunlin-agent.jar $(OWN_JAVA_OPTIONS)}
