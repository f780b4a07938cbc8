# Puts the init container first. With the first container's resources, it satisfies the same LimitRange and ResourceQuota, and
# changes neither the pod's effective resources nor its QoS class. Its image's user is not root.
apiVersion: builtin
kind: PatchTransformer
metadata: {name: complete}
target: {labelSelector: dunlin/pending}
patch: |
  - {op: remove, path: /spec/template/spec/initContainers/-1}
  - op: add
    path: /spec/template/spec/initContainers/0
    value:
      name: dunlin-agent
      image: localhost/dunlin-agent:0.9.0-SNAPSHOT
      volumeMounts: [{name: dunlin, mountPath: /dunlin}]
      securityContext:
        runAsNonRoot: true
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
        seccompProfile: {type: RuntimeDefault}
  - {op: remove, path: /spec/template/spec/containers/0/resources/placeholder}
  - {op: copy, from: /spec/template/spec/containers/0/resources, path: /spec/template/spec/initContainers/0/resources}
  - {op: copy, from: /metadata/labels/dunlin~1pending, path: /spec/template/metadata/labels/dunlin~1peer}
---
# Kustomize cannot see whether the pod runs as root, which the init container must not inherit. OpenShift's constraint for
# such pods allows no seccomp profile.
apiVersion: builtin
kind: PatchTransformer
metadata: {name: avoid-root}
target: {labelSelector: dunlin/pending, annotationSelector: dunlin/runs-as-root=true}
patch: |
  - {op: add, path: /spec/template/spec/initContainers/0/securityContext/runAsUser, value: 65534}
  - {op: remove, path: /spec/template/spec/initContainers/0/securityContext/seccompProfile}
---
apiVersion: builtin
kind: PatchTransformer
metadata: {name: restore-template}
target: {kind: CronJob, labelSelector: dunlin/pending}
patch: |
  - {op: move, from: /spec/template, path: /spec/jobTemplate/spec/template}
---
apiVersion: builtin
kind: PatchTransformer
metadata: {name: unmark}
target: {labelSelector: dunlin/pending}
patch: |
  - {op: move, from: /metadata/labels/dunlin~1pending, path: /metadata/labels/dunlin~1peer}
---
apiVersion: builtin
kind: PatchTransformer
metadata: {name: delete-settings}
target: {group: dunlin.io, kind: Settings}
patch: |
  {$patch: delete, apiVersion: dunlin.io/v1, kind: Settings, metadata: {name: dunlin}}
