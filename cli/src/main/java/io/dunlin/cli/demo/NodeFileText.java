package io.dunlin.cli.demo;

import java.nio.file.Path;

/**
 * Generates the YAML configuration for a demo worker node. The configured network connects the node to a host outside
 * the swarm.
 */
final class NodeFileText {
    private NodeFileText() {}

    /**
     * Returns the node's YAML configuration. It declares the host with the Linux VXLAN device as a static remote
     * endpoint, because that host does not run gossip. All other settings come from the swarm.
     */
    static String of(Topology topology, Topology.Workload own, Path namespace, String kernelMac) {
        var kernel = topology.kernel();
        var here = Topology.inOpen(own);
        var there = Topology.inOpen(kernel);
        return """
                node: %s
                dataPath: {address: %s}
                networks:
                  - name: %s
                    vni: %d
                    subnets: [%s, "%s"]
                    plaintext: true
                    endpoints:
                      - {name: %s, addresses: [%s, "%s"], namespace: %s, device: open0}
                    remotes:
                      - {name: %s, addresses: [%s, "%s"], vtep: %s, mac: "%s"}
                """.formatted(
                        own.host(),
                        own.vtep(),
                        Topology.OPEN,
                        Topology.VNI,
                        Topology.SUBNET,
                        Topology.SUBNET6,
                        own.name(),
                        here.address(),
                        here.address6(),
                        namespace,
                        kernel.name(),
                        there.address(),
                        there.address6(),
                        kernel.vtep(),
                        kernelMac);
    }
}
