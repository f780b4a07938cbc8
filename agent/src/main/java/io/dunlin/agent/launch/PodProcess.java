package io.dunlin.agent.launch;

import io.dunlin.agent.log.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** What can be seen before {@code main} of how a pod's JVM was started. */
final class PodProcess {
    private PodProcess() {}

    /** Returns whether a shell is waiting for this JVM, given the path of {@code /proc}. */
    static boolean isChildOfShell(Path proc) {
        try {
            String stat = Files.readString(proc.resolve("self/stat"), StandardCharsets.ISO_8859_1);
            String parent = stat.substring(stat.lastIndexOf(") ") + 2).split(" ", 3)[1];
            // A script's process has the name of its file, so only the executable tells.
            return !parent.equals("0")
                    && Files.readSymbolicLink(proc.resolve(parent).resolve("exe"))
                            .toString()
                            .matches(".*/((ba|da|a|z|k)?sh|busybox)");
        } catch (IOException e) {
            Console.log(Console.Level.DEBUG, "cannot read the parent of this process", e);
            return false;
        }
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

    /** Returns a warning if the JVM has discarded its AOT cache, given the property {@code java.vm.info}. */
    static Optional<String> lostCache(String[] jvmArguments, String vmInfo) {
        for (String argument : jvmArguments) {
            if (argument.startsWith("-XX:AOTCache=") && !vmInfo.contains("sharing")) {
                return Optional.of(
                        "the JVM does not use its AOT cache, and so starts more slowly: with any agent, the cache"
                                + " must be trained and used with --add-modules=java.instrument");
            }
        }
        return Optional.empty();
    }
}
