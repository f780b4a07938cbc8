# A Spring Boot service and its client. Without the lines that are marked below and in the resources, they use a ClusterIP.
namespace: shop
resources: [web.yaml, client.yaml]
components: [../../packaging/kubernetes] # Dunlin
configMapGenerator: # Dunlin
  - {name: dunlin, literals: [overlay-names=web]} # Dunlin
