package io.dunlin.engine.nodes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.swarm.ClusterSettings;
import io.dunlin.swarm.spec.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The changes that a request asks for in the swarm's {@code Spec}. Most of its fields tune SwarmKit, and have no
 * counterpart in Dunlin. They are shown with Docker's defaults, and any other value is refused.
 *
 * @param certificateLifetime the validity period of node certificates, if the request names one
 * @param rotatesRoot whether the request asks for a new root CA
 * @param heartbeat the dispatcher heartbeat, if the request names one
 */
record SwarmSpec(Optional<Duration> certificateLifetime, boolean rotatesRoot, Optional<Duration> heartbeat) {
    private static final String NAME = "default";

    private static final List<Fixed> FIXED = List.of(
            new Fixed("Orchestration", "TaskHistoryRetentionLimit", 5, false),
            new Fixed("Raft", "SnapshotInterval", 10_000, true),
            new Fixed("Raft", "KeepOldSnapshots", 0, true),
            new Fixed("Raft", "LogEntriesForSlowFollowers", 500, true),
            new Fixed("Raft", "ElectionTick", 10, true),
            new Fixed("Raft", "HeartbeatTick", 1, true));

    private static final Duration MIN_LIFETIME = Duration.ofHours(1);
    private static final Duration MAX_LIFETIME = Duration.ofDays(3650);

    /** A setting that cannot be changed. For most of them, clients send zero to select the default. */
    private record Fixed(String section, String name, long value, boolean isZeroDefault) {
        void check(JsonFields spec) {
            JsonFields fields = spec.object(section);
            long given = fields.optionalInteger(name).orElse(value);
            if (given != value && !(given == 0 && isZeroDefault)) {
                throw fields.invalid(
                        name, "Dunlin cannot change this setting: expected " + value + ", but got " + given);
            }
        }
    }

    /** Renders the {@code Spec}. {@code CAConfig.ForceRotate} stays zero, so a client that increments it sends 1. */
    static ObjectNode render(ClusterSettings settings) {
        ObjectNode spec = Json.object().put("Name", NAME);
        spec.putObject("Labels");
        FIXED.forEach(each -> spec.withObjectProperty(each.section()).put(each.name(), each.value()));
        spec.putObject("Dispatcher")
                .put("HeartbeatPeriod", settings.dispatcherHeartbeat().toNanos());
        spec.putObject("CAConfig")
                .put("NodeCertExpiry", settings.certificateLifetime().toNanos());
        spec.putObject("TaskDefaults");
        spec.putObject("EncryptionConfig").put("AutoLockManagers", false);
        return spec;
    }

    /** Reads a {@code Spec}, and refuses what Dunlin does not support. */
    static SwarmSpec read(JsonFields spec) {
        if (!spec.optionalString("Name").orElse(NAME).equals(NAME)) {
            throw spec.invalid("Name", "a swarm cannot be renamed: expected \"" + NAME + "\"");
        }
        FIXED.forEach(each -> each.check(spec));
        refuseAutolock(spec.object("EncryptionConfig"));
        spec.refuse("Labels");
        spec.object("TaskDefaults").refuse("LogDriver");
        JsonFields ca = spec.object("CAConfig");
        ca.refuse("ExternalCAs", "SigningCACert", "SigningCAKey");
        Duration lifetime = ca.duration("NodeCertExpiry");
        // The managers check the range too, but a request must be refused before it has created a swarm.
        if (!lifetime.isZero() && (lifetime.compareTo(MIN_LIFETIME) < 0 || lifetime.compareTo(MAX_LIFETIME) > 0)) {
            throw ca.invalid(
                    "NodeCertExpiry",
                    "expected 1 hour to " + MAX_LIFETIME.toDays() + " days, but got " + lifetime.toMinutes() + " min");
        }
        return new SwarmSpec(
                Optional.of(lifetime).filter(each -> !each.isZero()),
                ca.integer("ForceRotate") != 0,
                heartbeat(spec.object("Dispatcher")));
    }

    private static Optional<Duration> heartbeat(JsonFields dispatcher) {
        Duration period = dispatcher.duration("HeartbeatPeriod");
        try {
            return period.isZero() ? Optional.empty() : Optional.of(Durations.checkHeartbeat(period));
        } catch (IllegalArgumentException e) {
            throw dispatcher.invalid("HeartbeatPeriod", String.valueOf(e.getMessage()));
        }
    }

    static void refuseAutolock(JsonFields fields) {
        if (fields.bool("AutoLockManagers")) {
            throw ApiException.badRequest(
                    "autolock is not supported by Dunlin: keep the managers' state directories on encrypted disks instead");
        }
    }
}
