package io.dunlin.cli.service;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ServiceAccess;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.ServiceRequests.ListServices;
import io.dunlin.daemon.api.spec.AccessChange;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.AccessRule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Points out valid access rules whose effect is easily overlooked. */
public final class AccessWarnings {
    private static final Set<String> WORDS_FOR_EVERYONE = Set.of("all", "any", "anyone", "everyone", "everybody");

    private AccessWarnings() {}

    /**
     * Returns the warnings about a service that has just been created or updated.
     *
     * @param change the update that was applied to the rules
     */
    public static List<String> of(ControlClient node, ServicesReply.Service service, AccessChange change)
            throws IOException {
        boolean addsRules =
                !change.allowFrom().isEmpty() || !change.allowFromAdd().isEmpty();
        return of(service, change, addsRules ? node.send(new ListServices()).services() : List.of());
    }

    /** Works like {@link #of(ControlClient, ServicesReply.Service, AccessChange)}, given the services that exist. */
    public static List<String> of(ServicesReply.Service service, AccessChange change, List<ServicesReply.Service> all) {
        ServiceAccess access = service.access();
        if (access == null || access.allowFrom().equals(List.of(AccessRule.NOBODY.toString()))) {
            return List.of();
        }
        var warnings = new ArrayList<String>();
        PublishedPorts published = service.endpoint();
        if (!published.format().isEmpty() && access.allowFrom().stream().noneMatch(AccessWarnings::mayAdmitOutside)) {
            warnings.add("warning: service " + service.name() + " publishes " + published.format()
                    + ", but no access rule admits the clients of published ports: add the rule \"outside\"");
        }
        Stream.concat(change.allowFrom().stream(), change.allowFromAdd().stream())
                .map(AccessRule::parse)
                .flatMap(rule -> Stream.of(unknownCaller(service, rule, all), unknownPort(service, rule)))
                .flatMap(Optional::stream)
                .distinct()
                .forEach(warnings::add);
        return List.copyOf(warnings);
    }

    private static Optional<String> unknownCaller(
            ServicesReply.Service service, AccessRule rule, List<ServicesReply.Service> all) {
        if (rule.kind() != AccessRule.Kind.SERVICE
                || all.stream().anyMatch(each -> each.name().equalsIgnoreCase(rule.name()))) {
            return Optional.empty();
        }
        String remedy = WORDS_FOR_EVERYONE.contains(rule.name())
                ? ": to admit everyone, run \"overlay-node service update --network " + service.network()
                        + " --allow-all " + service.name() + "\""
                : " until one is created";
        return Optional.of(
                "warning: no service is named " + rule.name() + ", so the rule " + rule + " admits nobody" + remedy);
    }

    /** A service that declares no ports may listen on any, so only a published port is then a likely mistake. */
    private static Optional<String> unknownPort(ServicesReply.Service service, AccessRule rule) {
        var targets = new TreeMap<Integer, Integer>();
        service.ports().stream().map(ServicePort::parse).forEach(port -> targets.put(port.port(), port.target()));
        var backendPorts = new TreeSet<>(targets.values());
        service.endpoint().ports().forEach(port -> {
            targets.putIfAbsent(port.published(), port.target());
            backendPorts.add(port.target());
        });
        if (rule.firstPort() == 0
                || !backendPorts
                        .subSet(rule.firstPort(), true, rule.lastPort(), true)
                        .isEmpty()) {
            return Optional.empty();
        }
        Integer target = targets.get(rule.firstPort());
        if (target != null) {
            return Optional.of("warning: the rule " + rule + " names port " + rule.firstPort()
                    + ", but rules apply to the backends' ports: use " + target);
        }
        return service.ports().isEmpty()
                ? Optional.empty()
                : Optional.of("warning: the rule " + rule + " names no port that service " + service.name()
                        + " declares for its backends: expected one of " + backendPorts);
    }

    /** Returns the notices about a service that has just been removed, given its state before the removal. */
    public static List<String> ofRemoval(ServicesReply.Service service) {
        if (service.access() == null
                || service.backends().isEmpty()
                || service.maker().equals(ServicesReply.SWARM)) {
            return List.of();
        }
        return List.of("the access rules of service " + service.name()
                + " stay in force, because it still has backends: remove them with"
                + " \"overlay-node service update --network " + service.network() + " --allow-all " + service.name()
                + "\"");
    }

    private static boolean mayAdmitOutside(String rule) {
        AccessRule.Kind kind = AccessRule.parse(rule).kind();
        return kind == AccessRule.Kind.OUTSIDE || kind == AccessRule.Kind.SUBNET;
    }
}
