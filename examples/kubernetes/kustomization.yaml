# A Spring Boot service and its client. They contain nothing of Dunlin, which a label on their namespace adds.
namespace: shop
resources: [web.yaml, client.yaml]
