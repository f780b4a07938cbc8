package io.dunlin.cli.demo;

import io.dunlin.node.edge.dns.NamespaceResolvConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Manages network namespaces that share a name prefix, and runs iproute2 commands in them.
 *
 * @param prefix the name prefix; "dlnd-4711" gives names such as "dlnd-4711-host1"
 */
record Namespaces(Programs programs, String prefix) {
    private static final Path DIRECTORY = Path.of("/run/netns");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Returns the full name of a namespace, as used by {@code ip netns}. */
    String named(String name) {
        return prefix + "-" + name;
    }

    Path path(String name) {
        return DIRECTORY.resolve(named(name));
    }

    void add(String name) throws IOException {
        programs.runOrThrow(TIMEOUT, List.of("ip", "netns", "add", named(name)));
        ip(name, "link set lo up");
    }

    /** Runs {@code ip -n NAMESPACE …} and returns its output. No argument may contain a space. */
    String ip(String name, String arguments) throws IOException {
        return tool("ip", name, arguments);
    }

    String bridge(String name, String arguments) throws IOException {
        return tool("bridge", name, arguments);
    }

    private String tool(String tool, String name, String arguments) throws IOException {
        var command = new ArrayList<>(List.of(tool, "-n", named(name)));
        command.addAll(List.of(arguments.split(" ")));
        return programs.runOrThrow(TIMEOUT, command).output();
    }

    /** Returns the command line that runs {@code command} in a namespace. */
    List<String> inside(String name, List<String> command) {
        var all = new ArrayList<>(List.of("ip", "netns", "exec", named(name)));
        all.addAll(command);
        return all;
    }

    /**
     * Deletes every network namespace with this prefix, after killing any processes still running in it. Also deletes
     * any per-namespace resolv.conf left behind by a killed node.
     */
    void removeAll() throws IOException {
        for (String name : all(prefix + "-")) {
            var pids = programs.run(TIMEOUT, List.of("ip", "netns", "pids", name));
            pids.output()
                    .lines()
                    .map(line -> ProcessHandle.of(Long.parseLong(line.strip())))
                    .forEach(process -> process.ifPresent(ProcessHandle::destroyForcibly));
            programs.run(TIMEOUT, List.of("ip", "netns", "delete", name));
            Path resolver = NamespaceResolvConf.ROOT.resolve(name);
            if (Files.isDirectory(resolver)) {
                LockedDirectory.delete(resolver);
            }
        }
    }

    static List<String> all(String namePrefix) throws IOException {
        var names = new ArrayList<String>();
        if (Files.isDirectory(DIRECTORY)) {
            try (var found = Files.newDirectoryStream(DIRECTORY, namePrefix + "*")) {
                found.forEach(path -> names.add(path.getFileName().toString()));
            }
        }
        return names;
    }
}
