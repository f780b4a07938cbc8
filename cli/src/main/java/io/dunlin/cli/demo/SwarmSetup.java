package io.dunlin.cli.demo;

import io.dunlin.cli.demo.Topology.Endpoint;
import io.dunlin.cli.demo.Topology.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Forms a swarm from running nodes, using the same commands as a user would. */
record SwarmSetup(Lab lab, Topology topology, HostNodes nodes, Console console) {
    /** Initializes the swarm on the first host and joins the other hosts to it. */
    void formSwarm() throws IOException {
        String first = topology.onNodes().getFirst().host();
        console.type(first, "swarm init");
        console.type(
                first,
                "network create --attachable --plaintext --vni " + Topology.VNI + " --subnet " + Topology.SUBNET
                        + " --subnet " + Topology.SUBNET6 + " " + Topology.OPEN);
        var managers = topology.managers();
        var joining = new ArrayList<>(join("manager", managers.subList(1, managers.size())));
        joining.addAll(join("worker", topology.workers()));
        var _ = Task.results(joining);
    }

    /**
     * Joins the given hosts to the swarm in parallel, and prints the first host's join command. The join token is
     * passed in a file to keep it out of the process list.
     */
    private List<Task<String>> join(String role, List<Workload> joiners) throws IOException {
        Workload first = topology.onNodes().getFirst();
        String name = role + "-token";
        Path token = lab.state().resolve(name);
        String tokenCommand = "swarm join-token --quiet " + role;
        console.show(first.host(), tokenCommand + " > " + name);
        Files.writeString(token, console.run(first.host(), tokenCommand));
        String join = "swarm join --token-file %s " + first.vtep();
        console.show(joiners.getFirst().host(), join.formatted(name) + also(joiners));
        return joiners.stream()
                .map(joiner -> Task.start(() -> console.run(joiner.host(), join.formatted(token))))
                .toList();
    }

    /**
     * Creates an encrypted network with a service, attaches all workloads, and waits until they can reach each other.
     */
    List<Endpoint> connect() throws IOException {
        String first = topology.onNodes().getFirst().host();
        console.type(first, "network create --attachable --subnet 10.78.0.0/24 --subnet fd78::/64 " + Topology.BACKEND);
        console.type(
                first,
                "service create --network " + Topology.BACKEND + " --port " + ServiceCheck.HTTP_PORT + " --publish "
                        + ServiceCheck.PUBLISHED + ":" + ServiceCheck.HTTP_PORT + " " + Topology.SERVICE);
        for (var group : List.of(topology.managers(), topology.workers())) {
            console.show(group.getFirst().host(), attachCommand(group.getFirst()) + also(group));
        }
        var _ = Task.results(topology.onNodes().stream()
                .map(workload -> Task.start(() -> attach(workload)))
                .toList());
        return reachable();
    }

    /** Returns a shell comment that names the remaining hosts in the group, to show that they run the same command. */
    private static String also(List<Workload> group) {
        return "      # " + group.stream().skip(1).map(Workload::host).collect(Collectors.joining(", ")) + " too";
    }

    private String attachCommand(Workload workload) {
        return "endpoint attach --network " + Topology.BACKEND + " --name " + workload.name() + " --netns "
                + lab.namespaces().named(workload.namespace())
                + (topology.managers().contains(workload) ? " --service " + Topology.SERVICE : "");
    }

    String attach(Workload workload) throws IOException {
        return console.run(workload.host(), attachCommand(workload));
    }

    /** Waits until every node can reach all other nodes, and returns the workloads with their allocated addresses. */
    List<Endpoint> reachable() throws IOException {
        var all = topology.onNodes();
        var known = Task.results(all.stream()
                        .map(workload ->
                                Task.start(() -> new PeerReadiness(nodes.control(workload.host())).await(all.size())))
                        .toList())
                .getFirst();
        return all.stream()
                .map(workload -> {
                    var addresses = known.getOrDefault(workload.name(), List.of());
                    return new Endpoint(workload, addresses.getFirst(), addresses.getLast());
                })
                .toList();
    }
}
