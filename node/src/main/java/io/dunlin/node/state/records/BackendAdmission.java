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

    /** Only those that no healthy backend can take. */
    LAST_RESORT,

    /** None, even if the service has no other backend. */
    NONE
}
