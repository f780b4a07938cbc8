package io.dunlin.runners.programs;

import io.dunlin.node.EndpointSpec;
import io.dunlin.runners.programs.ProgramSandbox.Mount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A program's own hosts(5) and resolv.conf(5). A task has them only if one of its options needs them. Otherwise it sees
 * the host's {@code /etc/hosts}, and the {@code resolv.conf} that the node writes for its network namespace.
 */
record NameFiles(TaskSpec spec, TaskFiles files) {
    private static final String HOSTS = "/etc/hosts";
    private static final String RESOLVER = "/etc/resolv.conf";

    /** The files that the node may write for a network namespace, and that {@code ip netns exec} mounts in /etc. */
    private static final List<String> NAMESPACE_FILES = List.of("resolv.conf", "nsswitch.conf");

    /** A host name alone does not need an entry, so it also works on a host without the file. */
    private boolean hasHosts() {
        return (spec.get(TaskOption.HOSTNAME).isPresent() && Files.exists(Path.of(HOSTS)))
                || !spec.all(TaskOption.HOST).isEmpty();
    }

    private boolean hasResolver() {
        return !spec.all(TaskOption.DNS_SEARCH).isEmpty()
                || !spec.all(TaskOption.DNS_OPTION).isEmpty();
    }

    List<Mount> mounts() {
        var mounts = new ArrayList<Mount>();
        if (hasHosts()) {
            mounts.add(new Mount(files.hosts(), HOSTS));
        }
        if (hasResolver()) {
            mounts.add(new Mount(files.resolver(), RESOLVER));
        }
        return mounts;
    }

    /**
     * Returns the mounts that a running task must keep: its own, and those of its network namespace. The node deletes
     * the latter files when it stops, so a task that has outlived it gets the copies that {@link #write} has made.
     */
    List<Mount> allMounts(Path namespaceFiles) {
        var mounts = new ArrayList<>(mounts());
        for (String name : NAMESPACE_FILES) {
            String target = "/etc/" + name;
            if (mounts.stream().noneMatch(mount -> mount.target().equals(target))) {
                Stream.of(namespaceFiles.resolve(name), files.directory().resolve(name))
                        .filter(Files::exists)
                        .findFirst()
                        .ifPresent(source -> mounts.add(new Mount(source, target)));
            }
        }
        return mounts;
    }

    /**
     * Writes the files.
     *
     * @param endpoint the task's endpoint in its first network
     * @param namespaceFiles the directory of the files that the node has written for the task's namespace, if it has
     */
    void write(EndpointSpec endpoint, List<IpAddress> nameservers, Path namespaceFiles) throws IOException {
        for (Mount mount : mounts()) {
            if (!Files.exists(Path.of(mount.target()))) {
                throw new IOException("this host has no " + mount.target()
                        + " over which to mount the task's own: create the file, which may be empty");
            }
        }
        for (String name : NAMESPACE_FILES) {
            if (Files.exists(namespaceFiles.resolve(name))) {
                write(files.directory().resolve(name), lines(namespaceFiles.resolve(name)));
            }
        }
        if (hasHosts()) {
            write(files.hosts(), hosts(endpoint));
        }
        if (hasResolver()) {
            write(files.resolver(), resolver(nameservers, lines(namespaceFiles.resolve("resolv.conf"))));
        }
    }

    /** The task's entries come first, because the first entry for a name takes precedence. */
    private List<String> hosts(EndpointSpec endpoint) throws IOException {
        var lines = new ArrayList<String>();
        spec.all(TaskOption.HOST).forEach(host -> lines.add(host.getValue() + "\t" + host.getKey()));
        spec.get(TaskOption.HOSTNAME)
                .ifPresent(name -> endpoint.addresses().forEach(address -> lines.add(address + "\t" + name)));
        lines.addAll(lines(Path.of(HOSTS)));
        return lines;
    }

    private List<String> resolver(List<IpAddress> nameservers, List<String> defaults) {
        var lines = new ArrayList<>(startingWith("nameserver ", defaults));
        if (lines.isEmpty()) {
            nameservers.forEach(address -> lines.add("nameserver " + address));
        }
        List<String> search = spec.all(TaskOption.DNS_SEARCH);
        lines.addAll(
                search.isEmpty() ? startingWith("search ", defaults) : List.of("search " + String.join(" ", search)));
        var options = new ArrayList<>(spec.all(TaskOption.DNS_OPTION));
        if (startingWith("ndots:", options).isEmpty()) {
            options.addFirst("ndots:0"); // A service name is then tried before the search domains are appended.
        }
        lines.add("options " + String.join(" ", options));
        return lines;
    }

    private static List<String> startingWith(String prefix, List<String> lines) {
        return lines.stream().filter(line -> line.startsWith(prefix)).toList();
    }

    private static List<String> lines(Path file) throws IOException {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    private static void write(Path file, List<String> lines) throws IOException {
        Files.write(file, lines, StandardCharsets.ISO_8859_1);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }
}
