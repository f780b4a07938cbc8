# Optional: lets a JVM outside the cluster join with join=NODE:30946. A LoadBalancer that passes TCP through also serves.
apiVersion: v1
kind: Service
metadata: {name: overlay-entry, namespace: shop}
spec:
  type: NodePort
  selector: {dunlin/member: "true"}
  ports: [{port: 7946, nodePort: 30946}]
