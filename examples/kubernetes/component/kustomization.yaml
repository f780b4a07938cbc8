# The example with the component packaging/kubernetes, which makes its pods private. The marked lines add Dunlin.
namespace: shop
resources: [web.yaml, client.yaml]
components: [../../../packaging/kubernetes] # Dunlin
configMapGenerator: # Dunlin
  - {name: dunlin, literals: [overlay-names=web]} # Dunlin
