package io.dunlin.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Reports the peers that cannot reach a node because its data path listens on a {@linkplain PortPolicy free port}. */
record FreePortProblems(OverlayNode node, NodeContext context) implements Supplier<List<Problem>> {
    @Override
    public List<Problem> get() {
        int clusterPort = node.config().port();
        if (node.dataPathPort() == clusterPort) {
            return List.of();
        }
        String cause = "cannot reach this node, whose data path is on port " + node.dataPathPort() + " instead of "
                + clusterPort + ": ";
        var problems = new ArrayList<Problem>();
        for (String name : outdated()) {
            problems.add(new Problem(
                    Problem.NODE, "node " + name, cause + "upgrade that node, or give this node its own address"));
        }
        node.networks().stream()
                .flatMap(network -> network.remotes().stream())
                .map(remote -> "VTEP " + remote.spec().vtep())
                .distinct()
                .forEach(vtep -> problems.add(new Problem(
                        Problem.NODE,
                        vtep,
                        cause + "static remotes do not learn ports, so give this node its own address")));
        return problems;
    }

    private List<String> outdated() {
        synchronized (context.lock()) {
            return context.peers().vteps().outdated();
        }
    }
}
