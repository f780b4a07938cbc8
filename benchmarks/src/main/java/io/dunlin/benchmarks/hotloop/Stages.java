package io.dunlin.benchmarks.hotloop;

/** The stages that a network has. Each constant adds one, so the difference between two results is its cost. */
public enum Stages {
    /** Validation, routing, checksums and VXLAN, with segmentation or coalescing. */
    VXLAN,
    VXLAN_VIP,
    VXLAN_VIP_ESP;

    boolean hasVirtualIp() {
        return this != VXLAN;
    }

    boolean isEncrypted() {
        return this == VXLAN_VIP_ESP;
    }
}
