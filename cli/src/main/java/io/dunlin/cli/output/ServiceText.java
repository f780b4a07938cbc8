package io.dunlin.cli.output;

import io.dunlin.daemon.api.reply.PublishedPorts;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.node.HealthCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Formats services and their tasks. */
public final class ServiceText {
    private ServiceText() {}

    /** Returns the one line that {@code service ls} prints for a service. */
    public static String summary(ServicesReply.Service service) {
        long healthy = service.backends().stream()
                .filter(backend -> backend.state().equals("healthy"))
                .count();
        String published = published(service);
        ServicesReply.Tasks tasks = service.tasks();
        return service.network() + "/" + service.name() + ": "
                + (service.vips().isEmpty() ? service.mode() : String.join(", ", service.vips())) + ", "
                + (service.ports().isEmpty() ? "all ports" : String.join(", ", service.ports()))
                + (published.isEmpty() ? "" : ", published " + published) + ", "
                + (tasks == null ? "" : count(tasks) + " tasks, ") + healthy + " of "
                + service.backends().size() + " backends healthy";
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
        if (!published(service).isEmpty()) {
            lines.add("  published: " + published(service));
        }
        ServicesReply.Tasks tasks = service.tasks();
        if (tasks != null) {
            lines.add("  tasks: " + count(tasks) + " of " + tasks.kind() + " " + String.join(" ", tasks.runs())
                    + (tasks.waitsFor().isEmpty() ? "" : "; " + tasks.waitsFor()));
            tasks.secrets().forEach(secret -> lines.add("  secret: " + secret));
        }
        for (ServicesReply.Backend backend : service.backends()) {
            lines.add("  " + backend.name() + " on " + backend.node() + ": " + String.join(", ", backend.addresses())
                    + ", weight " + backend.weight() + ", " + backend.state() + ", flows from this node "
                    + backend.flows());
        }
        return lines;
    }

    private static String announcers(ServicesReply.Service service) {
        if (!service.nodes().isEmpty()) {
            return ", announced by " + String.join(", ", service.nodes());
        }
        return service.maker().equals(ServicesReply.SWARM) ? "" : ", not announced by any node";
    }

    private static String published(ServicesReply.Service service) {
        PublishedPorts ports = service.endpoint();
        return ports == null ? "" : ports.format();
    }

    private static String count(ServicesReply.Tasks tasks) {
        return tasks.running() + "/" + (tasks.replicas() == null ? "every node" : tasks.replicas());
    }

    /** Returns the table that {@code service ps} prints, given the current time in milliseconds since the epoch. */
    public static List<String> tasks(TasksReply reply, long nowMillis) {
        var table = new Table("ID", "NAME", "RUNS", "NODE", "STATE", "WHY");
        for (TasksReply.Task task : reply.tasks()) {
            table.row(
                    task.id(),
                    task.name(),
                    task.runs(),
                    task.node(),
                    task.state() + " " + ago(nowMillis - task.sinceMillis()),
                    task.why());
        }
        var lines = new ArrayList<>(table.lines(""));
        if (!reply.waitsFor().isEmpty()) {
            lines.add(reply.waitsFor());
        }
        return lines;
    }

    private static String ago(long millis) {
        Duration age = Duration.ofMillis(Math.max(0, millis));
        if (age.toSeconds() < 60) {
            return age.toSeconds() + " s ago";
        }
        if (age.toMinutes() < 120) {
            return age.toMinutes() + " min ago";
        }
        return age.toHours() < 48 ? age.toHours() + " h ago" : age.toDays() + " days ago";
    }
}
