package io.dunlin.node.state.records;

import io.dunlin.node.NetworkServices;

/**
 * Which new flows a backend's workload accepts.
 *
 * @see NetworkServices#setAdmission
 */
public enum BackendAdmission {
    /** Its share of all flows. This is the default. */
    ALL,

    /** Only those that no healthy backend can take, until the workload responds again. */
    UNRESPONSIVE,

    /** None, until the workload is ready again. */
    UNREADY,

    /** Only those that no healthy backend can take, because the workload is exiting. */
    LAST_RESORT,

    /** None, even if the service has no other backend, because the workload is exiting. */
    NONE;

    /** Returns whether the workload expects to accept its share again. */
    public boolean isTemporary() {
        return this == UNRESPONSIVE || this == UNREADY;
    }

    /** Returns whether the workload accepts no flows at all. */
    public boolean isNone() {
        return this == UNREADY || this == NONE;
    }
}
