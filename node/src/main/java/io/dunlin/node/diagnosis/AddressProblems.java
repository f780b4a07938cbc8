package io.dunlin.node.diagnosis;

import io.dunlin.node.Problem;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.NodeNetworks;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.NetworkMigration;
import io.dunlin.node.network.endpoints.SelfAssignment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.security.KeyPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Reports the conflicts over addresses and subnets that this node cannot resolve by itself, and networks without an owner. */
public record AddressProblems(NodeLock lock, NodeMembership membership, NodeNetworks networks)
        implements Supplier<List<Problem>> {
    @Override
    public List<Problem> get() {
        var problems = new ArrayList<Problem>();
        synchronized (lock) {
            networks.snapshot().forEach(network -> collect(network, problems));
        }
        return problems;
    }

    @SuppressWarnings("GuardedBy") // The assignment has the same lock, which the caller holds.
    private void collect(AttachedNetwork network, List<Problem> problems) {
        String name = network.state().name();
        if (network.state().migration().isPending()) {
            membership.member().ifPresent(member -> problems.add(NetworkMigration.problem(name, member.nodes())));
        }
        SelfAssignment assignment = network.reservations().assignment();
        for (Attachment endpoint : network.state().endpoints()) {
            EndpointRecord record = endpoint.record();
            String subject = "endpoint " + name + "/" + endpoint.name();
            String remedy = record.isMovable() ? ", and " + assignment.full() : ": give one of them another address";
            assignment
                    .lossOf(endpoint)
                    .ifPresent(loss -> problems.add(new Problem(
                            record.hasUserSpaceTcp() ? Problem.FATAL : Problem.ERROR,
                            subject,
                            "its address " + loss + remedy)));
            if (membership.managers().isEmpty()) {
                if (!assignment.isEnabled() && assignment.lossOf(endpoint).isEmpty()) {
                    network.reservations()
                            .refusal(endpoint)
                            .ifPresent(reason -> problems.add(new Problem(
                                    Problem.ERROR,
                                    subject,
                                    "the network's owner rejects its address, so attach it again: " + reason)));
                }
                assignment
                        .conflicts()
                        .obstacleTo(record)
                        .ifPresent(obstacle -> problems.add(new Problem(
                                Problem.ERROR,
                                subject,
                                "its address " + obstacle
                                        + ", which has yet to move: if this lasts, give one of them another address")));
            }
        }
        for (ServiceRecord service : network.services().records()) {
            assignment
                    .lossOf(service)
                    .ifPresent(loss -> problems.add(new Problem(
                            Problem.SERVICE,
                            "service " + name + "/" + service.spec().name(),
                            "its virtual IP " + loss + ": create the service again with a free address")));
        }
        membership
                .addresses()
                .supersession(name)
                .ifPresent(detail -> problems.add(new Problem(Problem.FATAL, "network " + name, detail)));
        membership
                .addresses()
                .missingOwner(name)
                .ifPresent(detail -> problems.add(new Problem(Problem.NODE, "network " + name, detail)));
        membership.addresses().plaintextMembers(name).stream()
                .findFirst()
                .map(node -> KeyPolicy.plaintextPeer(node) + ": " + KeyPolicy.PLAINTEXT_PEER_REMEDY)
                .ifPresent(detail -> problems.add(new Problem(Problem.SECURITY, "network " + name, detail)));
        problems.addAll(network.dialed().problems());
    }
}
