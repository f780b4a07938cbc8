# The namespaces of the overlay, which must exist. The default is the release's namespace alone; a list replaces it.
# They share one key, and so trust each other fully. A namespace can belong to only one release.
namespaces: []

# The name of a Secret with the entry cluster.key, which you create with the same contents in each namespace.
# By default, the first installation generates the Secret dunlin-key, which upgrades and "helm uninstall" keep.
# "helm template" and Argo CD cannot read that Secret, so they need this value.
existingSecret: ""

# Confirms that the JVMs of all labeled pods have Java 25 or later. An upgrade from chart 0.8.0 needs it once.
confirmJava25: false

# The image from which an init container copies the agent.
image:
  repository: localhost/dunlin-agent
  tag: "" # The default is the chart's appVersion. Quote a tag such as 1.0, which YAML reads as the number 1.
  pullPolicy: IfNotPresent
  pullSecrets: [] # The names of Secrets, which each namespace needs.

admission:
  # Whether the API server adds the agent to pods. Otherwise, use the component packaging/kubernetes-encryption.
  enabled: true
  # The API version of MutatingAdmissionPolicy: v1, v1beta1 or v1alpha1. The default is the newest that the cluster serves.
  apiVersion: ""
  # The init container's requests and limits. By default they are the first container's, which keeps the pod's QoS class, but
  # also keeps the vertical autoscaler from shrinking the pod. An example is {requests: {cpu: 10m, memory: 32Mi}}.
  resources: {}
