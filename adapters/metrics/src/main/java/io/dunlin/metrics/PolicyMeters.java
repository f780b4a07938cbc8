package io.dunlin.metrics;

import io.dunlin.node.NetworkPolicies;
import java.util.List;
import java.util.function.ToLongFunction;

/** Defines the metrics of access policies. Only a service that has rules has series. */
final class PolicyMeters {
    private static final List<String> SERVICE = List.of("network", "service");

    private PolicyMeters() {}

    /** The snapshot of one service's policy. The packet counts cover this node's backends. */
    record Policy(String service, int rules, boolean isAudit, long denied, long audited) {
        static List<Policy> allOf(NetworkPolicies policies) {
            return policies.all().entrySet().stream()
                    .map(each -> new Policy(
                            each.getKey(),
                            each.getValue().rules().size(),
                            each.getValue().isAudit(),
                            policies.denied(each.getKey()),
                            policies.audited(each.getKey())))
                    .toList();
        }
    }

    static List<Meter<NodeSnapshot>> all() {
        return List.of(
                Meter.gauge(
                        "dunlin_service_access_rules",
                        "",
                        "The access rules of a service, by their mode: enforce or audit.",
                        List.of("network", "service", "mode"),
                        PolicyMeters::addRules),
                packets(
                        "denied",
                        "Packets to this node's backends that a service's access rules refused.",
                        Policy::denied),
                packets(
                        "audited",
                        "Packets to this node's backends that a service's access rules would refuse, but for the audit mode.",
                        Policy::audited));
    }

    private static void addRules(NodeSnapshot snapshot, Meter.Series series) {
        for (NodeSnapshot.Network network : snapshot.networks()) {
            for (Policy policy : network.policies()) {
                series.add(policy.isAudit() ? 0 : policy.rules(), network.name(), policy.service(), "enforce");
                series.add(policy.isAudit() ? policy.rules() : 0, network.name(), policy.service(), "audit");
            }
        }
    }

    private static Meter<NodeSnapshot> packets(String verdict, String help, ToLongFunction<Policy> count) {
        return Meter.counter("dunlin_service_" + verdict + "_packets", "", help, SERVICE, (snapshot, series) -> {
            for (NodeSnapshot.Network network : snapshot.networks()) {
                network.policies()
                        .forEach(policy -> series.add(count.applyAsLong(policy), network.name(), policy.service()));
            }
        });
    }
}
