package io.dunlin.node.state.services;

import io.dunlin.lb.Backend.State;
import io.dunlin.lb.Readiness;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The backend state of a local endpoint, which combines independent inputs: an operator's drain request, the
 * workload's admission, and either the reported readiness or the result of the health check.
 * Guarded by the node's lock, except for the probe itself.
 */
public final class EndpointHealth implements HealthChecks.Target {
    private final Platform platform;
    private final EndpointSpec spec;
    private final Runnable onChanged;

    /** The requested drain timeout, or null if the endpoint is not draining. */
    private @Nullable Duration drain;

    private BackendAdmission admission = BackendAdmission.ALL;
    private boolean isHealthy = true;
    private boolean hasDeviceFailed;
    private boolean isDeviceDown;

    /** Whether the endpoint announces services that it has not been assigned to yet, and so must not receive flows. */
    private boolean awaitsAssignment;

    /** The reported readiness, which replaces the health check, or null if none has been reported. */
    private @Nullable Readiness readiness;

    /**
     * Creates the state of an endpoint, which is initially healthy and not draining.
     *
     * @param onChanged runs when the result of the health check changes
     */
    public EndpointHealth(Platform platform, EndpointSpec spec, Runnable onChanged) {
        this.platform = platform;
        this.spec = spec;
        this.onChanged = onChanged;
    }

    public void drain(Duration time) {
        drain = time;
    }

    public void resume() {
        drain = null;
    }

    /** Resets the endpoint to healthy, because it no longer has a health check. */
    public void reset() {
        isHealthy = true;
    }

    /** Makes the endpoint unhealthy for good, whatever its health check or its workload reports. */
    public void onDeviceFailed() {
        hasDeviceFailed = true;
        onChanged.run();
    }

    /** Makes the endpoint unhealthy while its device is down, which a health check inside its namespace does not notice. */
    public void setDeviceDown(boolean isDown) {
        isDeviceDown = isDown;
        onChanged.run();
    }

    public void setReadiness(Readiness readiness) {
        this.readiness = readiness;
    }

    public void setAdmission(BackendAdmission admission) {
        this.admission = admission;
    }

    public void setAwaitsAssignment(boolean awaitsAssignment) {
        this.awaitsAssignment = awaitsAssignment;
    }

    /** Returns whether the workload's readiness is reported, so that the node need not check it. */
    public boolean hasReadiness() {
        return readiness != null;
    }

    public boolean isHealthy() {
        return isHealthy;
    }

    /** Returns a copy of the backend role with the endpoint's current state: healthy, unhealthy or draining. */
    public ServiceRole of(ServiceRole role) {
        if (drain != null) {
            return role.draining(drain);
        }
        ServiceRole checked = withHealth(role);
        if (admission == BackendAdmission.ALL || checked.state() != State.HEALTHY) {
            return checked;
        }
        ServiceRole draining = role.draining(ServiceRole.MAX_DRAIN).unready(admission.isTemporary());
        return admission.isNone()
                ? draining
                : draining.readiness(checked.readiness().asLastResort());
    }

    private ServiceRole withHealth(ServiceRole role) {
        if (hasDeviceFailed || isDeviceDown) {
            return role.state(State.UNHEALTHY);
        }
        if (awaitsAssignment) {
            return role.state(State.HEALTHY).readiness(Readiness.STARTING);
        }
        return readiness == null
                ? role.state(isHealthy ? State.HEALTHY : State.UNHEALTHY)
                : role.state(State.HEALTHY).readiness(readiness);
    }

    /** Probes the endpoint's first address from inside its namespace. */
    @Override
    public boolean passes(HealthCheck check) {
        IpAddress address = spec.addresses().getFirst();
        return HealthProbe.passes(check, address, new HealthProbe.NamespaceRunner() {
            @Override
            public <T> T call(Callable<T> code) throws IOException {
                return platform.callInNamespace(spec.place(), code);
            }
        });
    }

    @Override
    public void onResult(boolean healthy) {
        if (isHealthy != healthy) {
            isHealthy = healthy;
            onChanged.run();
        }
    }
}
