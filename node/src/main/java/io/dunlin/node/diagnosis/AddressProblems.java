package io.dunlin.node.diagnosis;

import io.dunlin.node.Problem;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.NodeNetworks;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.SelfAssignment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.security.KeyPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Reports the conflicts over addresses and subnets that this node cannot resolve by itself, and why it cannot allocate. */
public record AddressProblems(NodeLock lock, NodeMembership membership, NodeNetworks networks)
        implements Supplier<List<Problem>> {
    @Override
    public List<Problem> get() {
        var problems = new ArrayList<>(membership.addresses().problems());
        synchronized (lock) {
            networks.snapshot().forEach(network -> collect(network, problems));
        }
        return problems;
    }

    private void collect(AttachedNetwork network, List<Problem> problems) {
        String name = network.state().name();
        SelfAssignment assignment = network.reservations().assignment();
        for (Attachment endpoint : network.state().endpoints()) {
            endpoint.loss()
                    .ifPresent(loss -> problems.add(new Problem(
                            endpoint.record().hasUserSpaceTcp() ? Problem.FATAL : Problem.ERROR,
                            "endpoint " + name + "/" + endpoint.name(),
                            "its address " + loss + remedy(endpoint, assignment))));
        }
        for (ServiceRecord service : network.services().records()) {
            assignment
                    .lossOf(service)
                    .ifPresent(loss -> problems.add(new Problem(
                            Problem.SERVICE,
                            "service " + name + "/" + service.spec().name(),
                            "its virtual IP " + loss
                                    + ": if this lasts, create the service again with a free address")));
        }
        membership
                .addresses()
                .supersession(name)
                .ifPresent(detail -> problems.add(new Problem(Problem.FATAL, "network " + name, detail)));
        membership.addresses().plaintextMembers(name).stream()
                .findFirst()
                .map(node -> KeyPolicy.plaintextPeer(node) + ": " + KeyPolicy.PLAINTEXT_PEER_REMEDY)
                .ifPresent(detail -> problems.add(new Problem(Problem.SECURITY, "network " + name, detail)));
        network.endpoints().rules().problem().ifPresent(problems::add);
        problems.addAll(network.dialed().problems());
    }

    private static String remedy(Attachment endpoint, SelfAssignment assignment) {
        if (endpoint.record().isMovable()) {
            return ", and " + assignment.full();
        }
        return endpoint.hasLostForGood()
                ? ": attach the endpoint again, or restart its workload"
                : ": give one of them another address";
    }
}
