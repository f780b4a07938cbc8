package io.dunlin.cli.demo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Lets an unprivileged user run the demo, by re-executing it as root in a new user namespace. The process also gets its
 * own network, mount and PID namespaces. The kernel destroys these namespaces when their last process exits.
 */
final class UserNamespace {
    /**
     * The environment variable that marks the demo process inside the user namespace. Its value is the PID of the
     * original demo process outside the namespace.
     */
    private static final String OUTSIDE = "DUNLIN_DEMO_OUTSIDE";

    private static final long GRACE_SECONDS = 20;

    private UserNamespace() {}

    /** Returns the PID of the original demo process when called inside the user namespace, and empty otherwise. */
    static Optional<String> outside() {
        return Optional.ofNullable(System.getenv(OUTSIDE));
    }

    /** Returns the demo's exit code. */
    static int run(List<String> demoArguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                "unshare",
                "--user",
                "--map-root-user",
                "--net",
                "--mount",
                "--pid",
                "--fork",
                "--kill-child",
                "--mount-proc"));
        // "ip netns" writes to /run, and each namespace's resolv.conf is stored in /etc. An unprivileged user cannot
        // write to either directory, so mount writable file systems over both.
        command.addAll(List.of(
                "sh",
                "-c",
                "mount -t tmpfs tmpfs /run && mkdir /run/etc && { cp -dR /etc/. /run/etc 2>/dev/null; mount --bind /run/etc /etc; }"
                        + " && exec \"$@\"",
                "sh"));
        command.addAll(Jvm.overlayNode("demo"));
        command.addAll(demoArguments);
        var builder = Tools.searchingEverywhere(new ProcessBuilder(command)).inheritIO();
        Map<String, String> environment = builder.environment();
        environment.put(OUTSIDE, Long.toString(ProcessHandle.current().pid()));
        environment.remove("XDG_RUNTIME_DIR"); // The tmpfs mounted over /run hides this directory.
        var inside = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(inside)));
        return inside.waitFor();
    }

    /**
     * Stops the demo process inside the user namespace. Because unshare blocks signals while it waits, its descendants
     * are signaled instead. If they do not exit in time, unshare is killed, which kills them too.
     */
    private static void stop(Process inside) {
        inside.descendants().forEach(ProcessHandle::destroy);
        try {
            if (!inside.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
                inside.destroyForcibly();
            }
        } catch (InterruptedException e) {
            inside.destroyForcibly();
        }
    }
}
