# A policy that admits only one caller keeps its meaning, although the denied one has the agent too.
# Needs: programs control

# The bridge network enforces no NetworkPolicy, so a stateful firewall in the pod's network namespace imitates one.
firewall() { # RULES
    local node network
    node=$(field web nodeName | tr -d h)
    network=$(on "$node" ip -all netns exec ip -o address | awk -v pod="$(field web podIP)/24" '$1 == "netns:" { name = $2 } $4 == pod { print name }')
    on "$node" nsenter --net="/run/netns/$network" nft "$1"
}

{ service web web && server web 1; } | apply
await_rollout
kubelet=$(field web podIP | sed 's/[0-9]*$/1/')
firewall "table ip guard { chain input { type filter hook input priority 0; policy drop;
    iif lo accept; ct state established,related accept; ip saddr $kubelet accept; }; }"

# As under a real policy, the client is admitted before its JVM starts.
deployment client 1 'until timeout 1 wget -qO /dev/null http://web:8080/; do sleep 1; done; exec run Client http://web:8080/' | apply
await "the client's address" field client podIP
firewall "add rule ip guard input ip saddr $(field client podIP) ${allowed_ports:-} accept"
await_balanced
start_counting_calls

deployment stranger 1 'exec run Client http://web:8080/' | apply
await "the stranger's calls" has_logged stranger '^(ok|failed) ' 150
require_equal "the denied calls that were served" "$(count stranger '^ok ')" 0
require_no_failed_call "the allowed calls"
