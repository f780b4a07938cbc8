package io.dunlin.daemon.lifecycle;

/** Determines which JIT compilers a JVM uses. */
final class JitCompilers {
    private JitCompilers() {}

    /**
     * Returns whether the optimizing compiler is enabled. HotSpot calls itself an emulated client if it runs only C1, as
     * with {@code -XX:TieredStopAtLevel=1}.
     *
     * @param vmInfo the value of the system property {@code java.vm.info}
     */
    static boolean canOptimize(String vmInfo) {
        return !vmInfo.contains("emulated-client") && !vmInfo.contains("interpreted mode");
    }
}
