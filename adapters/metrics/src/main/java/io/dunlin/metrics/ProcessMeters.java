package io.dunlin.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Defines the process and JVM metrics. Most names follow the Prometheus and Micrometer client libraries. These metrics
 * are not bound to Micrometer, which provides its own binders for them.
 */
final class ProcessMeters {
    private static final List<String> NONE = List.of();

    /**
     * A placeholder for the source argument of the metric readers. The readers ignore it and query the platform MXBeans
     * directly.
     */
    static final Object SOURCE = new Object();

    static final List<Meter<Object>> ALL = List.of(
            memory("used", "JVM memory in use.", MemoryUsage::getUsed),
            memory("committed", "Memory committed to the JVM by the operating system.", MemoryUsage::getCommitted),
            memory("max", "The maximum memory that the JVM may use.", MemoryUsage::getMax),
            Meter.gauge(
                    "jvm_buffer_memory_used_bytes",
                    "bytes",
                    "Off-heap buffer memory, which holds packets and flows.",
                    List.of("id"),
                    (_, series) -> ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)
                            .forEach(pool -> series.add(pool.getMemoryUsed(), pool.getName()))),
            Meter.counter(
                    "jvm_gc_seconds",
                    "seconds",
                    "Time spent in garbage collection.",
                    List.of("gc"),
                    (_, series) -> ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class)
                            .forEach(gc -> series.add(gc.getCollectionTime() / 1e3, gc.getName()))),
            Meter.gauge(
                    "jvm_threads_live_threads",
                    "threads",
                    "Live platform threads.",
                    NONE,
                    (_, series) ->
                            series.add(ManagementFactory.getThreadMXBean().getThreadCount())),
            Meter.gauge(
                    "process_start_time_seconds",
                    "seconds",
                    "The start time of the process, in seconds since the Unix epoch.",
                    NONE,
                    (_, series) ->
                            series.add(ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3)),
            system(
                    "process_cpu_seconds",
                    Meter.Kind.COUNTER,
                    "seconds",
                    "Total CPU time used by the process.",
                    system -> system.getProcessCpuTime() / 1e9),
            system(
                    "process_open_fds",
                    Meter.Kind.GAUGE,
                    "",
                    "Open file descriptors.",
                    UnixOperatingSystemMXBean::getOpenFileDescriptorCount),
            system(
                    "process_max_fds",
                    Meter.Kind.GAUGE,
                    "",
                    "The maximum number of open file descriptors.",
                    UnixOperatingSystemMXBean::getMaxFileDescriptorCount));

    private ProcessMeters() {}

    private static Meter<Object> memory(String what, String help, ToLongFunction<MemoryUsage> reader) {
        return Meter.gauge("jvm_memory_" + what + "_bytes", "bytes", help, List.of("area"), (_, series) -> {
            var memory = ManagementFactory.getMemoryMXBean();
            add(reader.applyAsLong(memory.getHeapMemoryUsage()), "heap", series);
            add(reader.applyAsLong(memory.getNonHeapMemoryUsage()), "nonheap", series);
        });
    }

    /**
     * Adds the time series for one JVM memory area.
     *
     * @param bytes the value, or -1 if it is undefined, in which case the series is omitted
     */
    private static void add(long bytes, String area, Meter.Series series) {
        if (bytes >= 0) {
            series.add(bytes, area);
        }
    }

    interface ValueReader {
        double of(UnixOperatingSystemMXBean system);
    }

    static Meter<Object> system(String name, Meter.Kind kind, String unit, String help, ValueReader reader) {
        return new Meter<>(name, kind, unit, help, NONE, (_, series) -> {
            if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
                try {
                    series.add(reader.of(system));
                } catch (InternalError _) {
                    // The JDK cannot open /proc/self/fd. The value is undefined, so its series is omitted.
                }
            }
        });
    }
}
