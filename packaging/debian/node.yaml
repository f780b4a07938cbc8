# Node configuration. While this file contains only comments, the node waits to join a swarm:
#
#     overlay-node swarm init                         on the first host
#     overlay-node swarm join --token TOKEN HOST      on the other hosts, as printed by "swarm init"
#
# To run without managers, configure the node below and restart it: systemctl restart dunlin.
# To apply later changes to networks, run systemctl reload dunlin. man overlay-node-run explains every key.

#node: host1                          # must be unique in the cluster
#dataPath: {address: eth0}            # the interface or address at which other nodes reach this host
#gossip:
#  join: [192.168.39.2]               # any other node; omit this on the first node
#  keyFile: /etc/dunlin/cluster.key   # from "overlay-node keys create"; the same file on all nodes
#networks:
#  - name: backend
#    endpoints:
#      - {name: web.1, namespace: /run/netns/web1}
