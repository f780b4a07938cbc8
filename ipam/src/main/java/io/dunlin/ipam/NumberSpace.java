package io.dunlin.ipam;

/** The numeric resources that the allocator manages besides subnets and addresses: VNIs and transport ports. */
public enum NumberSpace {
    /** VXLAN network identifiers. Dynamic allocation starts at 4096; lower values can only be claimed explicitly. */
    VNI("VNI", 4096, (1 << 24) - 1, (1 << 24) - 1),
    /** TCP ports. Dynamic allocation uses 30000 to 32767; other ports can only be claimed explicitly. */
    TCP_PORT("TCP port", 30_000, 32_767, 65_535),
    /** UDP ports. Dynamic allocation uses 30000 to 32767; other ports can only be claimed explicitly. */
    UDP_PORT("UDP port", 30_000, 32_767, 65_535),
    /** SCTP ports. Dynamic allocation uses 30000 to 32767; other ports can only be claimed explicitly. */
    SCTP_PORT("SCTP port", 30_000, 32_767, 65_535);

    private final String text;
    private final int first;
    private final int last;
    private final int max;

    NumberSpace(String text, int first, int last, int max) {
        this.text = text;
        this.first = first;
        this.last = last;
        this.max = max;
    }

    /** Returns the first number of the range for dynamic allocation. */
    public int first() {
        return first;
    }

    /** Returns the last number of the range for dynamic allocation. */
    public int last() {
        return last;
    }

    /** Returns the largest valid number. The smallest is 1. */
    public int max() {
        return max;
    }

    @Override
    public String toString() {
        return text;
    }
}
