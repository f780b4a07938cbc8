package io.dunlin.cli.demo;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks the demo's prerequisites, such as TUN and namespace support, before anything is set up. */
final class Requirements {
    private static final Path TUN = Path.of("/dev/net/tun");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private Requirements() {}

    /** Returns one line for each unmet requirement, with the command that fixes it. */
    static List<String> missing(Programs programs, boolean root) throws IOException {
        var missing = new ArrayList<String>();
        if (!System.getProperty("os.name").equals("Linux")) {
            return List.of("the demo's swarm requires Linux network namespaces, but this system is "
                    + System.getProperty("os.name") + ": run it in a virtual machine, or docker run --privileged");
        }
        Stream.of("ip", "bridge")
                .filter(program -> !Tools.has(program))
                .findFirst()
                .ifPresent(program ->
                        missing.add(Tools.notFound(program) + ": " + asRoot("apt-get install iproute2", root)));
        tun(missing, root);
        if (!Tools.has("unshare")) {
            missing.add(Tools.notFound("unshare") + ": " + asRoot("apt-get install util-linux", root));
        } else {
            namespaces(programs, missing, root);
        }
        if (ModuleFinder.ofSystem().find("jdk.httpserver").isEmpty()) {
            missing.add("the Java runtime (" + System.getProperty("java.home")
                    + ") is missing the module jdk.httpserver: set JAVA_HOME to a full JDK");
        }
        return List.copyOf(missing);
    }

    private static void tun(List<String> missing, boolean root) {
        try {
            FileChannel.open(TUN, StandardOpenOption.READ, StandardOpenOption.WRITE)
                    .close();
        } catch (AccessDeniedException e) {
            missing.add(TUN + " is not accessible: " + asRoot("chmod 0666 " + TUN, root));
        } catch (IOException e) {
            missing.add(
                    Files.exists(TUN)
                            ? TUN + " cannot be opened (" + e.getMessage() + "): " + asRoot("modprobe tun", root)
                            : TUN + " does not exist: "
                                    + asRoot(
                                            "sh -c 'modprobe tun; mkdir -p /dev/net; [ -e /dev/net/tun ] || mknod -m 0666 /dev/net/tun c 10 200'",
                                            root)
                                    + ", or in a container: docker run --device /dev/net/tun");
        }
    }

    private static void namespaces(Programs programs, List<String> missing, boolean root) throws IOException {
        if (root) {
            var tried = programs.run(TIMEOUT, List.of("unshare", "--net", "--mount", "true"));
            if (!tried.succeeded()) {
                missing.add("cannot create network namespaces (" + tried.lastLine()
                        + "): in a container, docker run --privileged (or --cap-add NET_ADMIN --cap-add SYS_ADMIN)");
            }
            return;
        }
        var tried = programs.run(TIMEOUT, List.of("unshare", "--user", "--map-root-user", "--net", "--mount", "true"));
        if (!tried.succeeded()) {
            missing.add("cannot create user namespaces (" + tried.lastLine() + "): " + userNamespaceRemedy()
                    + ", or run the demo as root");
        }
    }

    private static String userNamespaceRemedy() {
        for (String[] known : new String[][] {
            {"kernel.apparmor_restrict_unprivileged_userns", "1", "0"},
            {"kernel.unprivileged_userns_clone", "0", "1"},
            {"user.max_user_namespaces", "0", "10000"}
        }) {
            try {
                if (Files.readString(Path.of("/proc/sys", known[0].split("\\.")))
                        .strip()
                        .equals(known[1])) {
                    return "sudo sysctl -w " + known[0] + "=" + known[2];
                }
            } catch (IOException e) {
                // this kernel does not have this sysctl
            }
        }
        return "check whether a container or a security module forbids them";
    }

    private static String asRoot(String command, boolean root) {
        return (root ? "" : "sudo ") + command;
    }
}
