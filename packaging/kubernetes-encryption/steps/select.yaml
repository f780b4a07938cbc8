# Marks the workloads for the next steps. One with the label dunlin/peer is done, because a base has used this component too.
apiVersion: builtin
kind: PatchTransformer
metadata: {name: mark}
target:
  kind: Deployment|StatefulSet|DaemonSet|ReplicaSet|Job|CronJob
  labelSelector: dunlin/encryption in (permissive,strict),!dunlin/peer
patch: |
  - {op: copy, from: /metadata/labels/dunlin~1encryption, path: /metadata/labels/dunlin~1pending}
---
# Until the last step, a CronJob has its pod template where the other kinds do.
apiVersion: builtin
kind: PatchTransformer
metadata: {name: move-template}
target: {kind: CronJob, labelSelector: dunlin/pending}
patch: |
  - {op: move, from: /spec/jobTemplate/spec/template, path: /spec/template}
