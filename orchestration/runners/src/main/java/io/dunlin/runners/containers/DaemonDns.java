package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.dunlin.common.log.PrintableLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds out whether the Docker daemon gives containers name servers other than the host's. Its API does not say, so its
 * command line and its configuration file are read.
 *
 * @param run Docker's runtime directory, which contains {@code docker.pid}
 * @param proc the mount point of procfs
 * @param defaultFile the configuration file of a daemon whose command line names none
 */
record DaemonDns(Path run, Path proc, Path defaultFile) {
    private static final PrintableLog LOG = PrintableLog.of(DaemonDns.class);
    private static final String FILE_FLAG = "--config-file";

    DaemonDns(Path run) {
        this(run, Path.of("/proc"), Path.of("/etc/docker/daemon.json"));
    }

    /** Returns whether the daemon has, or may have, name servers of its own. */
    boolean isConfigured() {
        try {
            List<String> arguments = arguments();
            int flag = arguments.indexOf(FILE_FLAG);
            Path file = flag >= 0 && flag + 1 < arguments.size() ? Path.of(arguments.get(flag + 1)) : defaultFile;
            return arguments.contains("--dns")
                    || (Files.exists(file)
                            && !new ObjectMapper()
                                    .readTree(Files.readAllBytes(file))
                                    .path("dns")
                                    .isEmpty());
        } catch (IOException e) {
            LOG.warn(
                    "cannot read the Docker daemon's configuration, so Docker chooses a task's name servers: {}",
                    e.toString());
            return true;
        }
    }

    /** Returns the daemon's arguments, with each {@code --flag=value} split in two, or none if its process is not visible. */
    private List<String> arguments() throws IOException {
        Path pidFile = run.resolve("docker.pid");
        String pid = Files.exists(pidFile) ? Files.readString(pidFile).strip() : "";
        Path commandLine = proc.resolve(pid).resolve("cmdline");
        if (!pid.matches("\\d+") || !Files.exists(commandLine)) {
            return List.of();
        }
        List<String> arguments = Stream.of(
                        new String(Files.readAllBytes(commandLine), StandardCharsets.UTF_8).split("\0"))
                .flatMap(word -> Stream.of(word.split("=", 2)))
                .toList();
        // In another PID namespace, the number belongs to some other program.
        return !arguments.isEmpty() && arguments.getFirst().contains("dockerd") ? arguments : List.of();
    }
}
