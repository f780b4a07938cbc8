package io.dunlin.swarm.service.stored;

import static io.dunlin.cluster.state.ServiceKeys.ALLOW_FROM;
import static io.dunlin.cluster.state.ServiceKeys.ALLOW_MODE;
import static io.dunlin.cluster.state.ServiceKeys.CREDENTIALS;
import static io.dunlin.cluster.state.ServiceKeys.PREVIOUS_CREDENTIALS;
import static io.dunlin.cluster.state.ServiceKeys.PREVIOUS_RUN;
import static io.dunlin.cluster.state.ServiceKeys.RUN;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceVersions;
import io.dunlin.swarm.service.DesiredTasks;
import io.dunlin.swarm.service.UpdateProgress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Begins the updates and rollbacks of a service's tasks. Each method returns the changed entry, in which the task
 * specification, the previous one and the progress agree, so that one commit stores them all. A rollback throws an
 * {@link IllegalArgumentException} if the settings are unreadable.
 */
public final class Rollouts {
    private Rollouts() {}

    /**
     * Applies a desired state. If the task specification changes, the previous one is saved for a rollback, and a new
     * update begins. Otherwise a paused update resumes, and the status of a completed one is removed.
     */
    public static ServiceEntry apply(ServiceEntry service, DesiredTasks desired, long nowMillis) {
        var settings = new TreeMap<>(service.settings());
        if (desired.isGlobal() != ReplicasCodec.isGlobal(service)) {
            ProgressCodec.forgetSlots(settings);
        }
        ReplicasCodec.write(settings, desired);
        String previous = settings.putIfAbsent(RUN, desired.run());
        if (desired.run().equals(previous)) {
            ProgressCodec.resume(settings, nowMillis);
        } else if (previous != null) {
            replaceRun(settings, desired.run(), UpdateProgress.begin(false, nowMillis));
        }
        return service.settings(settings);
    }

    /** Returns the encoded task specification that a rollback restores; empty if there is none. */
    public static Optional<String> previousRun(ServiceEntry service) {
        return Optional.ofNullable(service.settings().get(PREVIOUS_RUN));
    }

    /** Restores the previous task specification, but not the replica count or placement; empty if there is none. */
    public static Optional<ServiceEntry> rollBack(ServiceEntry service, UpdateProgress progress) {
        return previousRun(service).map(run -> {
            var _ = ReplicasCodec.read(service); // Unreadable settings must not be changed.
            var settings = new TreeMap<>(service.settings());
            replaceRun(settings, run, progress);
            // The previous image may be in another registry. Without credentials of its own, it keeps the current ones.
            CredentialsCodec.previous(service).ifPresent(secret -> settings.put(CREDENTIALS, secret));
            return service.settings(settings);
        });
    }

    /**
     * Restores the whole {@linkplain ServiceVersions#previous previous definition}; empty if there is none. Tasks are
     * replaced only if their specification differs. A service keeps its access rules if it had none before, because a
     * rollback must not open it.
     */
    public static Optional<ServiceEntry> revert(ServiceEntry service, UpdateProgress progress) {
        return ServiceVersions.previous(service)
                .map(previous -> keepingRules(service, previous))
                .flatMap(previous -> {
                    if (!service.hasTasks()) {
                        return Optional.of(previous);
                    }
                    var settings = new TreeMap<>(previous.settings());
                    settings.put(RUN, service.run()); // The progress is valid only together with this specification.
                    if (ReplicasCodec.read(service).isGlobal()
                            != ReplicasCodec.read(previous).isGlobal()) {
                        ProgressCodec.forgetSlots(settings);
                    }
                    if (!service.run().equals(previous.run())) {
                        return rollBack(previous.settings(settings), progress);
                    }
                    ProgressCodec.begin(settings, progress);
                    return Optional.of(previous.settings(settings));
                });
    }

    /** Returns whether the last update gave a service its first access rules, and left nothing for a rollback to undo. */
    public static boolean onlyAddedRules(ServiceEntry service) {
        return service.hasRules()
                && ServiceVersions.previous(service)
                        .filter(previous -> !previous.hasRules())
                        .filter(previous -> !ServiceVersions.differ(service, keepingRules(service, previous)))
                        .isPresent();
    }

    private static ServiceEntry keepingRules(ServiceEntry service, ServiceEntry previous) {
        if (previous.hasRules() || !service.hasRules()) {
            return previous;
        }
        var settings = new TreeMap<>(previous.settings());
        for (String key : List.of(ALLOW_FROM, ALLOW_MODE)) {
            settings.compute(key, (_, _) -> service.settings().get(key));
        }
        return previous.settings(settings);
    }

    /**
     * Undoes an update that has failed. As in Docker, the failed version is forgotten, so that "service rollback"
     * cannot return to it.
     */
    public static ServiceEntry abandon(ServiceEntry failed, UpdateProgress progress) {
        ServiceEntry restored = switch (ServiceVersions.automaticRollback(failed)) {
            case TASKS -> rollBack(failed, progress).orElseThrow();
            case DEFINITION -> revert(failed, progress).orElseThrow();
        };
        var settings = new TreeMap<>(restored.settings());
        settings.remove(PREVIOUS_RUN);
        settings.remove(PREVIOUS_CREDENTIALS);
        ServiceVersions.forget(settings);
        return restored.settings(settings);
    }

    private static void replaceRun(Map<String, String> settings, String run, UpdateProgress progress) {
        settings.put(PREVIOUS_RUN, settings.getOrDefault(RUN, ""));
        settings.put(RUN, run);
        String credentials = settings.get(CREDENTIALS);
        settings.compute(PREVIOUS_CREDENTIALS, (_, _) -> credentials);
        ProgressCodec.reset(settings, progress);
        ProgressCodec.begin(settings, progress);
    }
}
