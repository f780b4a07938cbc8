namespace: shop
resources: [servers.yaml, writer.yaml]
components: [../../../packaging/kubernetes]
configMapGenerator:
  - {name: dunlin, literals: [overlay-names=zk]}
