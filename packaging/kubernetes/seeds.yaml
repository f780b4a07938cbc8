# The name through which the agents find each other.
apiVersion: v1
kind: Service
metadata: {name: dunlin}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # No pod is ready before its agent has joined.
  selector: {dunlin/member: "true"}
  ports: [{name: gossip, port: 7946}]
