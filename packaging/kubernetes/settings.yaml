# The pieces that java-options.yaml copies into the workloads. Kustomize leaves this object out of its output.
apiVersion: dunlin.io/v1
kind: ComponentSettings
metadata:
  name: dunlin
  annotations: {config.kubernetes.io/local-config: "true"}
ownOptions: OWN_JAVA_OPTIONS
# Many images and manifests have JAVA_TOOL_OPTIONS of their own, which must not be replaced.
options: {name: JDK_JAVA_OPTIONS, value: "-javaagent:/dunlin/dunlin-agent.jar $(OWN_JAVA_OPTIONS)"}
