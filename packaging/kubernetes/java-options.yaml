# The container's own JDK_JAVA_OPTIONS get another name, to which the new value refers. If it has none, they are empty.
# A replacement appends an element if none has the given name. That name is a regular expression, and must match its own text.
- source: {group: dunlin.io, kind: ComponentSettings, fieldPath: ownOptions}
  targets:
    - select: {kind: Deployment, labelSelector: dunlin/service}
      options: {create: true}
      fieldPaths: ['spec.template.spec.containers.0.env.[name=(\b)JDK_JAVA_OPTIONS(\b)].name']
    - select: {kind: StatefulSet, labelSelector: dunlin/service}
      options: {create: true}
      fieldPaths: ['spec.template.spec.containers.0.env.[name=(\b)JDK_JAVA_OPTIONS(\b)].name']
- source: {group: dunlin.io, kind: ComponentSettings, fieldPath: options}
  targets:
    - select: {kind: Deployment, labelSelector: dunlin/service}
      options: {create: true}
      fieldPaths: ['spec.template.spec.containers.0.env.[name=dunlin-placeholder]']
    - select: {kind: StatefulSet, labelSelector: dunlin/service}
      options: {create: true}
      fieldPaths: ['spec.template.spec.containers.0.env.[name=dunlin-placeholder]']
