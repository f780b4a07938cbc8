package io.dunlin.ipam;

/**
 * The usage of a pool. All counts are unsigned.
 *
 * @param pool the name of the pool: an address range with its subnet size, a subnet, or a range of VNIs or ports
 * @param size the number of values that can be allocated
 * @param granted the number of allocated values
 * @param inQuarantine the number of released values that are still in quarantine
 * @param longestFreeRun the length of the longest run of consecutive free values
 */
public record Usage(String pool, long size, long granted, long inQuarantine, long longestFreeRun) {
    /** Returns the number of free values. */
    public long free() {
        return size - granted - inQuarantine;
    }

    @Override
    public String toString() {
        return pool + ": " + Long.toUnsignedString(granted) + " of " + Long.toUnsignedString(size) + " allocated, "
                + Long.toUnsignedString(inQuarantine) + " in quarantine, longest free run "
                + Long.toUnsignedString(longestFreeRun);
    }
}
