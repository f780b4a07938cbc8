# Optional: the members accept only each other's encrypted traffic, and requests to the status port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: dunlin, namespace: shop}
spec:
  podSelector: {matchLabels: {dunlin/member: "true"}}
  ingress:
    - from: [{podSelector: {matchLabels: {dunlin/member: "true"}}}]
      ports: [{port: 7946, protocol: TCP}, {port: 7946, protocol: UDP}, {port: 4789, protocol: UDP}, {port: 4789, protocol: TCP}]
    - ports: [{port: 7947, protocol: TCP}]
