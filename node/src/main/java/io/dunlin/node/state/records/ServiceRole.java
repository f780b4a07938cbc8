package io.dunlin.node.state.records;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.EndpointSpec;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint's role as a backend of a service, as announced by its node.
 *
 * @param service the name of the service, which need not exist
 * @param weight the share of new flows relative to the other backends
 * @param state whether the backend receives flows
 * @param drain the drain timeout while the backend is draining, and otherwise zero. Each node measures it from when it
 *     learns of the drain, so clocks need not be synchronized
 * @param readiness the closed ports of a healthy backend, whether an unhealthy one is starting, or
 *     whether a draining one is a last resort. In all other cases it
 *     is {@link Readiness#READY}, and the state alone decides
 * @param isUnready whether a backend drains only because its workload is not ready, so that it may return
 */
public record ServiceRole(
        String service, int weight, Backend.State state, Duration drain, Readiness readiness, boolean isUnready) {
    public static final Duration MAX_DRAIN = Duration.ofDays(1);

    /** How long flows wait for a node to restart, and then for it to adopt its workloads. Managers wait as long. */
    public static final Duration RESTART_TIME = Duration.ofSeconds(60);

    public ServiceRole {
        LegalName.check("service", service);
        Objects.requireNonNull(state);
        if (weight < 1 || weight > Backend.MAX_WEIGHT) {
            throw new IllegalArgumentException("invalid weight " + weight + ": expected 1 to " + Backend.MAX_WEIGHT);
        }
        if (drain.isNegative() || drain.compareTo(MAX_DRAIN) > 0) {
            throw new IllegalArgumentException("invalid drain timeout " + drain + ": expected 0 s to " + MAX_DRAIN);
        }
        drain = state == Backend.State.DRAINING ? Duration.ofMillis(drain.toMillis()) : Duration.ZERO;
        state = state == Backend.State.HEALTHY && !readiness.isReady() ? Backend.State.UNHEALTHY : state;
        boolean isRelevant = switch (state) {
            case HEALTHY -> true;
            case DRAINING -> readiness.isLastResort();
            case UNHEALTHY -> readiness.isStarting();
        };
        readiness = isRelevant ? readiness : Readiness.READY;
        isUnready = isUnready && state == Backend.State.DRAINING;
    }

    /** Creates the role of a backend that is ready on all ports. */
    public ServiceRole(String service, int weight, Backend.State state, Duration drain) {
        this(service, weight, state, drain, Readiness.READY, false);
    }

    /** Returns an endpoint's initial role, or null if it is not a backend. */
    public static @Nullable ServiceRole of(EndpointSpec endpoint) {
        String service = endpoint.service();
        return service == null ? null : of(service, endpoint.weight());
    }

    public static ServiceRole of(String service, int weight) {
        return new ServiceRole(service, weight, Backend.State.HEALTHY, Duration.ZERO);
    }

    public ServiceRole state(Backend.State state) {
        return new ServiceRole(service, weight, state, Duration.ZERO);
    }

    public ServiceRole readiness(Readiness readiness) {
        return new ServiceRole(service, weight, state, drain, readiness, isUnready);
    }

    public ServiceRole unready(boolean isUnready) {
        return new ServiceRole(service, weight, state, drain, readiness, isUnready);
    }

    public ServiceRole service(String service) {
        return new ServiceRole(service, weight, state, drain, readiness, isUnready);
    }

    /** Returns the role that a node announces for a healthy backend before it restarts. */
    public ServiceRole restarting() {
        return draining(RESTART_TIME).readiness(readiness.asLastResort());
    }

    public ServiceRole draining(Duration time) {
        return new ServiceRole(service, weight, Backend.State.DRAINING, time);
    }
}
