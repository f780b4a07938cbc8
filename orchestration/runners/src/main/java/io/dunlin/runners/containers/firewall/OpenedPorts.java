package io.dunlin.runners.containers.firewall;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.edge.firewall.FilteredSockets;
import io.dunlin.node.local.PrivateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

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

    /** Releases before 0.8.0 kept no list. After an upgrade, the ports that return within this time count as having been open. */
    private static final Duration UPGRADE_TIME = Duration.ofMinutes(5);

    private final Path directory;
    private final PrivateFile file;
    private final LongSupplier nanoClock;
    private final long started;
    private final SequencedSet<String> ports = new LinkedHashSet<>();
    private final boolean isListMissing;
    private boolean isSaved;

    /** @param launched when the node's process started */
    OpenedPorts(Path directory, Instant launched, LongSupplier nanoClock) {
        this.directory = directory;
        this.file = new PrivateFile(directory.resolve(FILE), MAX_FILE_SIZE);
        this.nanoClock = nanoClock;
        this.started = nanoClock.getAsLong();
        this.isListMissing = !load(launched);
    }

    /** Returns false if the node has run before, but its ports are unknown. */
    private boolean load(Instant launched) {
        try {
            if (Files.notExists(directory)) {
                return true;
            }
            Optional<byte[]> stored = file.read();
            if (stored.isPresent()) {
                new String(stored.get(), UTF_8).lines().forEach(ports::add);
                isSaved = true;
                return true;
            }
            try (Stream<Path> older = Files.find(
                    directory,
                    3,
                    (_, each) -> each.isRegularFile()
                            && each.lastModifiedTime().toInstant().isBefore(launched))) {
                return older.findAny().isEmpty();
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                    "cannot read {}, so all ports count as having been open: {}",
                    directory.resolve(FILE),
                    e.toString());
            return false;
        }
    }

    boolean contains(FilteredSockets.Port port) {
        return ports.contains(line(port)) || isUpgrading();
    }

    private boolean isUpgrading() {
        return isListMissing && nanoClock.getAsLong() - started < UPGRADE_TIME.toNanos();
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
        if (!isSaved && !(ports.isEmpty() && isUpgrading())) {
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
