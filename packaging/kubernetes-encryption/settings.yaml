# The pieces that steps/add.yaml copies into the workloads. The last step deletes this object.
apiVersion: dunlin.io/v1
kind: Settings
metadata: {name: dunlin}
placeholder: placeholder
volume: {name: dunlin, emptyDir: {}}
podVolume:
  name: dunlin-pod
  projected:
    defaultMode: 292 # Anybody may read.
    sources:
      - secret: {name: dunlin-key, optional: true, items: [{key: cluster.key, path: cluster.key}]}
      - configMap: {name: dunlin-namespaces, optional: true, items: [{key: namespaces, path: namespaces}]}
      - configMap: {name: kube-root-ca.crt, optional: true, items: [{key: ca.crt, path: ca.crt}]}
      - serviceAccountToken: {path: token}
      - downwardAPI:
          items:
            - {path: name, fieldRef: {fieldPath: metadata.name}}
            - {path: namespace, fieldRef: {fieldPath: metadata.namespace}}
            - {path: uid, fieldRef: {fieldPath: metadata.uid}}
            - {path: labels, fieldRef: {fieldPath: metadata.labels}}
mount: {name: dunlin, mountPath: /dunlin}
podMount: {name: dunlin-pod, mountPath: /etc/dunlin-pod, readOnly: true}
podAddress: {name: DUNLIN_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
nodeAddress: {name: DUNLIN_NODE_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
ownOptions: OWN_JAVA_OPTIONS
permissive: {name: JDK_JAVA_OPTIONS, value: "-javaagent:/dunlin/dunlin-agent.jar=kubernetes=permissive $(OWN_JAVA_OPTIONS)"}
strict: {name: JDK_JAVA_OPTIONS, value: "-javaagent:/dunlin/dunlin-agent.jar=kubernetes=strict $(OWN_JAVA_OPTIONS)"}
ownVmOptions: OWN_VM_OPTIONS
# Java 8, and a JVM that is created through JNI, ignore JDK_JAVA_OPTIONS. This stops the former, and protects the latter.
guard:
  name: _JAVA_OPTIONS
  value: "-Ddunlin.strict=needs-Java-25 --add-modules=java.instrument -javaagent:/dunlin/dunlin-agent.jar=kubernetes=strict $(OWN_VM_OPTIONS)"
