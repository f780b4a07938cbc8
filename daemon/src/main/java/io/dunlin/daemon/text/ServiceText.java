package io.dunlin.daemon.text;

import io.dunlin.daemon.api.reply.ServiceAccess;
import io.dunlin.daemon.api.reply.ServiceTasks;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.node.HealthCheck;
import io.dunlin.swarm.spec.ImageReferences;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Formats services. */
public final class ServiceText {
    private ServiceText() {}

    /** Returns the one line that {@code service ls} prints for a service, unless it prints to a terminal. */
    public static String summary(ServicesReply.Service service) {
        String published = service.endpoint().format();
        ServiceTasks tasks = service.tasks();
        return service.network() + "/" + service.name() + ": "
                + (service.vips().isEmpty() ? service.mode() : String.join(", ", service.vips())) + ", "
                + (service.ports().isEmpty() ? "all ports" : String.join(", ", service.ports()))
                + (published.isEmpty() ? "" : ", published " + published)
                + (tasks == null || !isCounted(tasks)
                        ? ""
                        : ", " + count(tasks) + " tasks" + notes(tasks) + completed(tasks))
                + (seesBackends(service)
                        ? ", " + healthy(service) + " of " + service.backends().size() + " backends healthy"
                        : "");
    }

    /** Returns false on a worker, which knows how many tasks a service should have, but not how many run. */
    private static boolean isCounted(ServiceTasks tasks) {
        return tasks.replicas() == null || tasks.replicas() == 0 || tasks.desired() > 0;
    }

    /** Returns false if the replying node has not joined the service's network. */
    private static boolean seesBackends(ServicesReply.Service service) {
        return !service.maker().equals(ServicesReply.SWARM)
                || !service.nodes().isEmpty()
                || !service.backends().isEmpty();
    }

    /** Returns what the counts of tasks hide, in parentheses. */
    private static String notes(ServiceTasks tasks) {
        var notes = new ArrayList<String>();
        ServiceTasks.Update update = tasks.update();
        if (update != null && update.completed() == null) {
            notes.add(update.state().replace('_', ' '));
        }
        if (tasks.crashLooping() > 0) {
            notes.add(tasks.crashLooping() + " in a crash loop");
        }
        return notes.isEmpty() ? "" : " (" + String.join(", ", notes) + ")";
    }

    /** Returns the lines that {@code service inspect} prints. */
    public static List<String> details(ServicesReply.Service service) {
        var lines = new ArrayList<String>();
        lines.add("service " + service.name() + " of network " + service.network() + ", created by " + service.maker()
                + announcers(service));
        lines.add("  " + (service.vips().isEmpty() ? service.mode() : "VIP " + String.join(", ", service.vips())) + ", "
                + (service.ports().isEmpty() ? "all ports" : "ports " + String.join(", ", service.ports())) + ", "
                + service.strategy() + (service.prefersLocal() ? ", prefers local" : ""));
        ServicesReply.Health health = service.health();
        if (health != null) {
            lines.add("  health: "
                    + HealthCheck.parse(health.check())
                            .interval(Duration.ofMillis(health.intervalMillis()))
                            .timeout(Duration.ofMillis(health.timeoutMillis()))
                            .retries(health.retries()));
        }
        if (!service.endpoint().format().isEmpty()) {
            lines.add("  published: " + service.endpoint().format());
        }
        ServiceAccess access = service.access();
        if (access != null) {
            access.allowFrom().forEach(rule -> lines.add("  allow from: " + rule));
            lines.add("  allow mode: " + access.mode() + ", packets on this node: " + access.denied() + " denied, "
                    + access.audited() + " audited");
        }
        ServiceTasks tasks = service.tasks();
        if (tasks != null) {
            lines.add("  tasks: " + count(tasks) + " of " + tasks.kind() + " " + String.join(" ", tasks.runs())
                    + (tasks.waitsFor().isEmpty() ? "" : "; " + tasks.waitsFor()));
            TaskText.settings(tasks).forEach(line -> lines.add("  " + line));
        }
        if (service.networks().size() > 1
                || service.networks().stream().anyMatch(each -> !each.aliases().isEmpty())) {
            service.networks().forEach(network -> lines.add("  network: " + describe(network)));
        }
        service.labels().forEach((key, value) -> lines.add("  label: " + key + "=" + value));
        for (ServicesReply.Backend backend : service.backends()) {
            List<String> avoided = backend.avoided();
            lines.add("  " + backend.name() + " on " + backend.node() + ": " + String.join(", ", backend.addresses())
                    + ", weight " + backend.weight() + ", " + state(backend) + ", flows from this node "
                    + backend.flows() + (avoided == null ? "" : ", avoided on " + String.join(", ", avoided)));
        }
        return lines;
    }

    private static String state(ServicesReply.Backend backend) {
        String readiness = backend.readiness();
        if (readiness == null) {
            return backend.state();
        }
        return backend.state().equals("unhealthy") ? readiness : backend.state() + ", " + readiness;
    }

    private static String describe(ServicesReply.Network network) {
        return network.name()
                + (network.vips().isEmpty() ? "" : ", VIP " + String.join(", ", network.vips()))
                + (network.aliases().isEmpty() ? "" : ", aliases " + String.join(", ", network.aliases()));
    }

    private static String announcers(ServicesReply.Service service) {
        if (!service.nodes().isEmpty()) {
            return ", announced by " + String.join(", ", service.nodes());
        }
        return service.maker().equals(ServicesReply.SWARM) ? "" : ", not announced by any node";
    }

    private static String completed(ServiceTasks tasks) {
        return tasks.runsToCompletion() ? ", " + tasks.completed() + "/" + tasks.desired() + " completed" : "";
    }

    private static String count(ServiceTasks tasks) {
        return (isCounted(tasks) ? tasks.running() : "?") + "/"
                + (tasks.replicas() == null ? tasks.desired() : tasks.replicas());
    }

    /** Returns the table that {@code service ls} prints on a terminal: Docker's columns, and the networks. */
    public static List<String> table(List<ServicesReply.Service> services) {
        var table = new Table("ID", "NAME", "MODE", "REPLICAS", "IMAGE", "PORTS", "NETWORKS");
        for (ServicesReply.Service service : services) {
            ServiceTasks tasks = service.tasks();
            List<String> networks =
                    service.networks().stream().map(ServicesReply.Network::name).toList();
            table.row(
                    Objects.requireNonNullElse(service.id(), ""),
                    service.name(),
                    tasks == null ? "" : tasks.mode(),
                    tasks == null ? backends(service) : replicas(tasks),
                    tasks == null
                            ? ""
                            : tasks.runs().stream()
                                    .findFirst()
                                    .map(ImageReferences::abbreviate)
                                    .orElse(""),
                    service.endpoint().format(),
                    networks.isEmpty() ? service.network() : String.join(",", networks));
        }
        return table.lines("");
    }

    private static String backends(ServicesReply.Service service) {
        return seesBackends(service)
                ? healthy(service) + "/" + service.backends().size() + " backends"
                : "";
    }

    private static String replicas(ServiceTasks tasks) {
        if (tasks.runsToCompletion()) {
            return tasks.running() + " running, " + tasks.completed() + "/" + tasks.desired() + " completed";
        }
        return count(tasks) + notes(tasks);
    }

    public static long healthy(ServicesReply.Service service) {
        return service.backends().stream()
                .filter(backend -> backend.state().equals("healthy"))
                .count();
    }
}
