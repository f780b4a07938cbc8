# Only a replacement can change every container of a pod, and create a list that is missing. It appends an element if none
# has the given name.
apiVersion: builtin
kind: ReplacementTransformer
metadata: {name: add}
replacements:
  # These create the fields that the last step needs.
  - source: {group: dunlin.io, kind: Settings, fieldPath: placeholder}
    targets:
      - select: {labelSelector: dunlin/pending}
        options: {create: true}
        fieldPaths:
          - spec.template.metadata.labels.dunlin/peer
          - spec.template.spec.initContainers.[name=dunlin-agent].image
          - spec.template.spec.containers.0.resources.placeholder
  # The cluster autoscaler removes no node on which a pod has an emptyDir that this annotation does not list.
  - source: {group: dunlin.io, kind: Settings, fieldPath: volume.name}
    targets:
      - select: {labelSelector: dunlin/pending}
        options: {create: true, delimiter: ",", index: -1}
        fieldPaths:
          - spec.template.metadata.annotations.[cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes]
  - source: {group: dunlin.io, kind: Settings, fieldPath: volume}
    targets:
      - select: {labelSelector: dunlin/pending}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.volumes.[name=dunlin-placeholder]
  - source: {group: dunlin.io, kind: Settings, fieldPath: podVolume}
    targets:
      - select: {labelSelector: dunlin/pending}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.volumes.[name=dunlin-placeholder]
  - source: {group: dunlin.io, kind: Settings, fieldPath: mount}
    targets:
      - select: {labelSelector: dunlin/pending}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.containers.*.volumeMounts.[name=dunlin-placeholder]
          - spec.template.spec.initContainers.*.volumeMounts.[name=dunlin-placeholder]
  - source: {group: dunlin.io, kind: Settings, fieldPath: podMount}
    targets:
      - select: {labelSelector: dunlin/pending}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.containers.*.volumeMounts.[name=dunlin-placeholder]
          - spec.template.spec.initContainers.*.volumeMounts.[name=dunlin-placeholder]
  - source: {group: dunlin.io, kind: Settings, fieldPath: podAddress}
    targets:
      - select: {labelSelector: dunlin/pending}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.containers.*.env.[name=(\b)DUNLIN_POD_IP(\b)]
          - spec.template.spec.initContainers.*.env.[name=(\b)DUNLIN_POD_IP(\b)]
  - source: {group: dunlin.io, kind: Settings, fieldPath: nodeAddress}
    targets:
      - select: {labelSelector: dunlin/pending}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.containers.*.env.[name=(\b)DUNLIN_NODE_IP(\b)]
          - spec.template.spec.initContainers.*.env.[name=(\b)DUNLIN_NODE_IP(\b)]
  # The container's own JDK_JAVA_OPTIONS get another name, to which the new value refers. If it has none, they are empty.
  # A name is a regular expression here, and must match its own text, which the parentheses ensure.
  - source: {group: dunlin.io, kind: Settings, fieldPath: ownOptions}
    targets:
      - select: {labelSelector: dunlin/pending}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.containers.*.env.[name=(\b)JDK_JAVA_OPTIONS(\b)].name
          - spec.template.spec.initContainers.*.env.[name=(\b)JDK_JAVA_OPTIONS(\b)].name
  - source: {group: dunlin.io, kind: Settings, fieldPath: permissive}
    targets:
      - select: {labelSelector: dunlin/pending=permissive}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.containers.*.env.[name=dunlin-placeholder]
          - spec.template.spec.initContainers.*.env.[name=dunlin-placeholder]
  - source: {group: dunlin.io, kind: Settings, fieldPath: strict}
    targets:
      - select: {labelSelector: dunlin/pending=strict}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.containers.*.env.[name=dunlin-placeholder]
          - spec.template.spec.initContainers.*.env.[name=dunlin-placeholder]
  - source: {group: dunlin.io, kind: Settings, fieldPath: ownVmOptions}
    targets:
      - select: {labelSelector: dunlin/pending=strict}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.containers.*.env.[name=(\b)_JAVA_OPTIONS(\b)].name
          - spec.template.spec.initContainers.*.env.[name=(\b)_JAVA_OPTIONS(\b)].name
  - source: {group: dunlin.io, kind: Settings, fieldPath: guard}
    targets:
      - select: {labelSelector: dunlin/pending=strict}
        options: {create: true}
        fieldPaths:
          - spec.template.spec.containers.*.env.[name=dunlin-placeholder]
          - spec.template.spec.initContainers.*.env.[name=dunlin-placeholder]
