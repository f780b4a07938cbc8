package io.dunlin.swarm.service.stored;

import static io.dunlin.cluster.state.ServiceKeys.Trait.EXTENDED;
import static io.dunlin.cluster.state.ServiceKeys.declare;
import static io.dunlin.swarm.service.DesiredTasks.MAX_REPLICAS;

import io.dunlin.cluster.state.Resources;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.UpdatePolicy;
import io.dunlin.swarm.service.Constraint;
import io.dunlin.swarm.service.DesiredTasks;
import io.dunlin.swarm.service.ServiceSetting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts a service's {@linkplain Replicas scheduling settings} to and from their stored form. A new setting needs no
 * change here, because its {@link ServiceSetting} names its key.
 */
public final class ReplicasCodec {
    private static final String REPLICAS = declare("tasks.replicas");
    private static final String CONSTRAINTS = declare("tasks.constraints");
    private static final String SPREAD = declare("tasks.spread");
    private static final String CPUS = declare("tasks.milliCpus");
    private static final String MEMORY = declare("tasks.memoryBytes");
    private static final String MOST_ON_NODE = declare("tasks.mostOnNode");
    private static final String USES_DESCRIPTION = declare("tasks.v7.usesNodeDescription", EXTENDED);

    private static final List<ServiceSetting> WITH_OWN_KEY = ServiceSetting.GENERAL.stream()
            .filter(setting -> !setting.key().isEmpty())
            .toList();

    /** The stored replica count of a global service. */
    private static final int GLOBAL = -1;

    private static final double MILLI = 1000;

    /**
     * The maximum total length of the task specifications across all replicas, in characters. Managers store a copy of
     * the specification with each task.
     */
    private static final int MAX_TOTAL_SPEC_LENGTH = 16 << 20;

    private ReplicasCodec() {}

    /**
     * Returns the desired state that a user's settings describe.
     *
     * @param run the encoded task specification
     * @throws IllegalArgumentException if a constraint or preference is invalid, or the service is too large
     */
    public static DesiredTasks of(String run, String kind, Replicas replicas) {
        List<Constraint> constraints =
                replicas.constraints().stream().map(Constraint::parse).toList();
        checkLimits(run, count(replicas), replicas.mostOnNode());
        return new DesiredTasks(
                run,
                kind,
                replicas,
                constraints,
                replicas.spread().stream().map(Constraint::parseKey).toList(),
                new Resources(Math.round(replicas.reservedCpus() * MILLI), replicas.reservedMemory()));
    }

    private static void checkLimits(String run, int count, int mostOnNode) {
        if (count < GLOBAL || count > MAX_REPLICAS || mostOnNode < 0) {
            throw new IllegalArgumentException("invalid replica count " + count + " or per-node limit " + mostOnNode
                    + ": expected 0 to " + MAX_REPLICAS + " replicas and a non-negative limit");
        }
        if ((long) run.length() * Math.max(1, count) > MAX_TOTAL_SPEC_LENGTH) {
            throw new IllegalArgumentException("the task specification has " + run.length()
                    + " characters, and is stored for " + count + " replicas: the maximum total is "
                    + MAX_TOTAL_SPEC_LENGTH + ". Pass large settings to tasks in files");
        }
    }

    /**
     * Returns the stored desired state.
     *
     * @throws IllegalArgumentException if it is unreadable
     */
    static DesiredTasks read(ServiceEntry service) {
        Map<String, String> settings = service.settings();
        int count = (int) number(settings, REPLICAS);
        List<Constraint> constraints =
                lines(settings, CONSTRAINTS).map(Constraint::parse).toList();
        var reserved = new Resources(number(settings, CPUS), number(settings, MEMORY));
        int mostOnNode = (int) number(settings, MOST_ON_NODE);
        UpdatePolicy update = UpdatePolicyCodec.update(settings);
        Optional<UpdatePolicy> rollback = UpdatePolicyCodec.rollback(settings);
        int maxConcurrent = (int) number(settings, ServiceSetting.MAX_CONCURRENT.key());
        checkLimits(service.run(), count, mostOnNode);

        Replicas replicas = mode(service.isJob(), count, maxConcurrent)
                .reserve(reserved.milliCpus() / MILLI, reserved.memoryBytes())
                .mostOnNode(mostOnNode)
                .update(update);
        replicas = rollback.map(replicas::rollback).orElse(replicas);
        for (ServiceSetting setting : WITH_OWN_KEY) {
            String text = settings.get(setting.key());
            replicas = text == null ? replicas : setting.replicasSetter().apply(replicas, text);
        }
        for (Constraint constraint : constraints) {
            replicas = replicas.constraint(constraint.toString());
        }
        for (String key : lines(settings, SPREAD).toList()) {
            replicas = replicas.spread(Constraint.parseKey(key));
        }
        String kind = settings.getOrDefault(ServiceKeys.KIND, "");
        return new DesiredTasks(service.run(), kind, replicas, constraints, replicas.spread(), reserved);
    }

    private static Replicas mode(boolean isJob, int count, int maxConcurrent) {
        if (maxConcurrent < 0 || maxConcurrent > 0 && (!isJob || count == GLOBAL)) {
            throw new IllegalArgumentException("invalid limit of " + maxConcurrent
                    + " concurrent tasks: expected a positive number, and a service in the mode replicated-job");
        }
        if (count == GLOBAL) {
            return isJob ? Replicas.globalJob() : Replicas.onEveryNode();
        }
        return isJob ? Replicas.job(count) : Replicas.of(count);
    }

    /** Writes everything except the task specification. */
    static void write(Map<String, String> settings, DesiredTasks desired) {
        Replicas replicas = desired.replicas();
        settings.put(ServiceKeys.KIND, desired.kind());
        settings.put(REPLICAS, Integer.toString(count(replicas)));
        settings.put(
                CONSTRAINTS,
                desired.constraints().stream().map(Constraint::toString).collect(Collectors.joining("\n")));
        settings.put(SPREAD, String.join("\n", desired.spread()));
        settings.put(CPUS, Long.toString(desired.reserved().milliCpus()));
        settings.put(MEMORY, Long.toString(desired.reserved().memoryBytes()));
        settings.put(MOST_ON_NODE, Integer.toString(replicas.mostOnNode()));
        for (ServiceSetting setting : WITH_OWN_KEY) {
            settings.compute(setting.key(), (_, _) -> setting.format(replicas).orElse(null));
        }
        flag(settings, ServiceKeys.JOB, replicas.isJob());
        UpdatePolicyCodec.write(settings, replicas);
        // The marker is part of the stored form, which the managers of all versions must write alike.
        Stream<String> attributes =
                Stream.concat(desired.constraints().stream().map(Constraint::key), desired.spread().stream());
        flag(settings, USES_DESCRIPTION, attributes.anyMatch(Constraint::needsDescription));
    }

    private static int count(Replicas replicas) {
        return replicas.isOnEveryNode() ? GLOBAL : replicas.count();
    }

    /**
     * Returns the maximum number of tasks that a service can have in a swarm with the given number of nodes, or 0 if
     * its replica count is unreadable. No other settings are parsed.
     */
    public static long maxTasks(ServiceEntry service, int nodes) {
        try {
            long count = number(service.settings(), REPLICAS);
            return count == GLOBAL ? nodes : Math.clamp(count, 0, MAX_REPLICAS);
        } catch (NumberFormatException _) {
            return 0; // Such a service is not scheduled, and the scheduler reports it.
        }
    }

    static boolean isGlobal(ServiceEntry service) {
        return Integer.toString(GLOBAL).equals(service.settings().get(REPLICAS));
    }

    /** Returns whether a service reserves processors or memory for each task. No other settings are parsed. */
    public static boolean reservesResources(ServiceEntry service) {
        return Stream.of(CPUS, MEMORY)
                .anyMatch(key -> !service.settings().getOrDefault(key, "0").equals("0"));
    }

    private static Stream<String> lines(Map<String, String> settings, String key) {
        return settings.getOrDefault(key, "").lines();
    }

    static long number(Map<String, String> settings, String key) {
        return Long.parseLong(settings.getOrDefault(key, "0"));
    }

    static void flag(Map<String, String> settings, String key, boolean isSet) {
        settings.compute(key, (_, _) -> isSet ? "" : null);
    }
}
