package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What can be seen before {@code main} of how a pod's JVM was started. */
final class PodProcess {
    private static final int MAX_ANCESTORS = 64;

    private PodProcess() {}

    /**
     * Returns whether this JVM comes from {@code exec}, as probes and hooks do, because it does not descend from the container's
     * first process.
     */
    static boolean isFromExec(Path proc) {
        String process = "self";
        try {
            for (int i = 0; i < MAX_ANCESTORS; i++) {
                String stat = Files.readString(proc.resolve(process).resolve("stat"), StandardCharsets.ISO_8859_1);
                // The state and the parent follow the command's name, which may contain anything.
                process = stat.substring(stat.lastIndexOf(')') + 2).split(" ", 3)[1];
                if (process.equals("0")) {
                    return !stat.startsWith("1 ");
                }
            }
        } catch (IOException e) {
            Console.log(Console.Level.DEBUG, "cannot read the ancestors of this process", e);
        }
        return false;
    }

    /** Returns the sandbox that the JVM's options announce, and that {@code main} will enable. */
    static Optional<String> sandbox(String[] jvmArguments) {
        for (String argument : jvmArguments) {
            if (argument.startsWith("--patch-module") && argument.contains("entitlement-bridge")) {
                return Optional.of("Elasticsearch's entitlements forbid the agent's sockets");
            }
            if (argument.startsWith("-javaagent:") && argument.contains("opensearch-agent")) {
                return Optional.of("OpenSearch's security agent forbids the agent's sockets");
            }
        }
        return Optional.empty();
    }
}
