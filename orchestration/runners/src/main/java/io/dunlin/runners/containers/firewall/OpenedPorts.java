package io.dunlin.runners.containers.firewall;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.edge.firewall.FilteredSockets;
import io.dunlin.node.local.PrivateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * The published ports that have been open on this host, also before a restart. The file has a line for each, with its service, and
 * ends with the latest. Not thread-safe.
 */
final class OpenedPorts {
    private static final PrintableLog LOG = PrintableLog.of(OpenedPorts.class);
    private static final String FILE = "opened-ports";
    private static final int MAX_FILE_SIZE = 64 << 20;

    /** How many ports are remembered after they have been removed. */
    private static final int MAX_REMOVED = 16_384;

    private final Path directory;
    private final PrivateFile file;
    private final SequencedSet<String> ports = new LinkedHashSet<>();
    private boolean isSaved;

    OpenedPorts(Path directory) {
        this.directory = directory;
        this.file = new PrivateFile(directory.resolve(FILE), MAX_FILE_SIZE);
        try {
            Optional<byte[]> stored = Files.notExists(directory) ? Optional.empty() : file.read();
            stored.ifPresent(bytes -> new String(bytes, UTF_8).lines().forEach(ports::add));
            isSaved = stored.isPresent();
        } catch (IOException e) {
            LOG.warn(
                    "cannot read {}, so no port counts as having been open: {}", directory.resolve(FILE), e.toString());
        }
    }

    boolean contains(FilteredSockets.Port port) {
        return ports.contains(line(port));
    }

    /** Records all ports that are open now. */
    void record(List<FilteredSockets.Port> open) throws IOException {
        for (FilteredSockets.Port port : open) {
            isSaved &= ports.contains(line(port));
            ports.addLast(line(port));
        }
        while (ports.size() > open.size() + MAX_REMOVED) {
            ports.removeFirst();
        }
        if (!isSaved) {
            PrivateFiles.createReadableDirectories(directory);
            file.write(String.join("\n", ports).getBytes(UTF_8));
            isSaved = true;
        }
    }

    private static String line(FilteredSockets.Port port) {
        PublishedPort spec = port.spec();
        return port.service() + " " + spec.protocolName() + " " + Objects.toString(spec.address(), "*") + " "
                + spec.published();
    }
}
