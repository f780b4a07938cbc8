# Adds Dunlin's agent to the first container of each Deployment and StatefulSet that has the label dunlin/service.
# It needs the Secret and the ConfigMap "dunlin"; see docs/reference/kubernetes-component.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [seeds.yaml, settings.yaml]
configurations: [references.yaml]
patches:
  # A strategic merge keeps the container's own variables and mounts, but finds it only by name. It is therefore renamed
  # before the merge, and gets its name back afterwards.
  - target: {kind: Deployment|StatefulSet, labelSelector: dunlin/service}
    patch: |
      - {op: move, from: /spec/template/spec/containers/0/name, path: /spec/containerName}
      - {op: add, path: /spec/template/spec/containers/0/name, value: dunlin-application}
  - target: {kind: Deployment|StatefulSet, labelSelector: dunlin/service}
    path: agent.yaml
  - target: {kind: Deployment|StatefulSet, labelSelector: dunlin/service}
    patch: |
      - {op: move, from: /spec/containerName, path: /spec/template/spec/containers/0/name}
      - {op: copy, from: /metadata/labels/dunlin~1service, path: /spec/template/metadata/labels/dunlin~1service}
  # The kubelet cannot reach the ports of a private JVM, so the agent answers the probes.
  - target: {kind: Deployment|StatefulSet, labelSelector: "dunlin/service,dunlin/probes!=keep"}
    path: probes.yaml
replacements: [{path: java-options.yaml}]
