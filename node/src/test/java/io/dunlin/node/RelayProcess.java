package io.dunlin.node;

import java.io.IOException;

/**
 * Runs the seed node of a {@link NatLab} in a separate process. A node in the test's JVM cannot find its host's IPv6
 * addresses, because the JDK lists those of the process's own network namespace.
 */
final class RelayProcess {
    private static final String READY = "ready";

    private RelayProcess() {}

    /** Runs until it is killed or its parent exits. */
    public static void main(String[] arguments) throws IOException {
        try (var _ = OverlayNode.start(NatLab.config(arguments[0], NatLab.SEED, NatLab.SEED), NatLab.OPTIONS)) {
            System.out.println(READY);
            var _ = System.in.read();
        }
    }

    /** Starts a node without networks on the host of the same name. */
    static void start(NatLab lab, String name) {
        Process process = JavaProgram.start(lab.lab(), name, RelayProcess.class, name);
        JavaProgram.await(process.inputReader(), READY);
    }
}
