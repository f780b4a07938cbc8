package io.dunlin.cli.demo;

import java.io.PrintWriter;

/** Prints example commands for exploring a demo that was started with {@code --keep}. */
record ExampleCommands(Lab lab, Topology topology, HostNodes nodes) {
    void print(PrintWriter out) {
        String user = topology.workers().getLast().host();
        String work = lab.namespaces().named(topology.workers().getLast().namespace());
        String host = lab.namespaces().named(user);
        String control = nodes.control(user).toString();
        String manager = nodes.control(topology.managers().getFirst().host()).toString();
        out.println();
        out.println("The demo is still running. To explore it, run in another terminal:");
        UserNamespace.outside()
                .ifPresent(pid -> out.println(
                        "  nsenter --preserve-credentials --user --mount --net --pid --target $(pgrep -P $(pgrep -P "
                                + pid + " unshare))     # run this first to enter the demo's namespaces"));
        out.println("  ip netns exec " + work + " ip addr");
        out.println("  ip netns exec " + work
                + (Tools.has("ping") ? " ping web.1" : " curl http://files.4:8080/hello.txt"));
        out.println("  ip netns exec " + work + " curl http://" + Topology.SERVICE + "/");
        out.println("  ./overlay-node node ls --control " + manager);
        out.println("  ./overlay-node network inspect " + Topology.BACKEND + " --control " + manager);
        out.println("  ./overlay-node service inspect " + Topology.SERVICE + " --control " + control);
        out.println("  ip netns exec " + host + " ss -anu");
        out.println("  ./overlay-node stats --control " + control);
        out.println("  ./overlay-node trace --control " + control + " --packets 5");
        out.println("  cat " + nodes.file(user));
        out.println("Press Ctrl-C to stop the demo and clean up.");
        out.flush();
    }
}
