package io.dunlin.cluster.state;

/**
 * The resources that a node has or a task reserves.
 *
 * @param milliCpus the CPU time, in thousandths of a processor
 * @param memoryBytes the memory, in bytes
 */
public record Resources(long milliCpus, long memoryBytes) {
    public static final Resources NONE = new Resources(0, 0);

    public Resources {
        if (milliCpus < 0 || memoryBytes < 0) {
            throw new IllegalArgumentException(
                    milliCpus + " millicpus and " + memoryBytes + " bytes of memory: resources must not be negative");
        }
    }
}
