package io.dunlin.node.state.services;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.node.state.services.PolicyFile.Network;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records which revisions are missing from the policy file, so that a restart does not open their services (docs/adr/0139). A
 * marker is an empty file beside the policy file, because a full disk still takes those. Its name is
 * {@code FILE.lost-KEY-TIME}, with a hash of the cluster, the network and the service, and the revision's time.
 *
 * <p>Any thread may read. The store's write lock guards the changes.
 */
final class LossMarkers {
    private final Path file;
    private final Path directory;

    /** The time of each marker, by key. */
    private final Map<String, Long> times = new ConcurrentHashMap<>();

    private LossMarkers(Path file) {
        this.file = file.toAbsolutePath();
        this.directory = this.file.resolveSibling(".");
    }

    /** Finds the markers of a policy file, which need not exist. */
    static LossMarkers load(Path file) throws IOException {
        var markers = new LossMarkers(file);
        if (!Files.isDirectory(markers.directory) || !Files.isReadable(markers.directory)) {
            return markers;
        }
        Pattern names = Pattern.compile(Pattern.quote(file.getFileName() + ".lost-") + "([0-9a-f]{16})-([0-9]{1,15})");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(markers.directory)) {
            for (Path each : files) {
                Matcher name = names.matcher(each.getFileName().toString());
                if (name.matches()) {
                    markers.times.merge(name.group(1), Long.parseLong(name.group(2)), Math::max);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return markers;
    }

    boolean isEmpty() {
        return times.isEmpty();
    }

    /** Returns the time of a service's revision that the file lacks, or -1 if it lacks none. */
    long timeOf(Network network, String service) {
        return isEmpty() ? -1 : times.getOrDefault(key(network, service), -1L);
    }

    /** Marks the revisions with rules that the file lacks. A lost removal only leaves a service closed. */
    void mark(Map<Network, Map<String, PolicyRevision>> current, Map<Network, Map<String, PolicyRevision>> written)
            throws IOException {
        var missing = new HashMap<String, Long>();
        current.forEach((network, revisions) -> revisions.forEach((service, revision) -> {
            PolicyRevision stored = written.getOrDefault(network, Map.of()).get(service);
            long time = revision.revision().time();
            if (!revision.policy().isOpen() && !revision.equals(stored) && time > timeOf(network, service)) {
                missing.put(key(network, service), time);
            }
        }));
        for (Map.Entry<String, Long> each : missing.entrySet()) {
            Path marker = path(each.getKey(), each.getValue());
            Long earlier = times.get(each.getKey());
            if (earlier != null && Files.exists(path(each.getKey(), earlier))) {
                Files.move(path(each.getKey(), earlier), marker, ATOMIC_MOVE);
            } else {
                PrivateFiles.open(marker, CREATE, WRITE).close();
            }
            times.put(each.getKey(), each.getValue());
        }
        if (!missing.isEmpty()) {
            PrivateFiles.syncDirectory(directory);
        }
    }

    /** Deletes the markers that the file has caught up with. */
    void clear(Map<Network, Map<String, PolicyRevision>> written) throws IOException {
        for (Map.Entry<Network, Map<String, PolicyRevision>> network : written.entrySet()) {
            for (Map.Entry<String, PolicyRevision> service : network.getValue().entrySet()) {
                long time = timeOf(network.getKey(), service.getKey());
                if (time >= 0 && service.getValue().revision().time() >= time) {
                    String key = key(network.getKey(), service.getKey());
                    Files.deleteIfExists(path(key, time));
                    times.remove(key);
                }
            }
        }
    }

    private Path path(String key, long time) {
        return file.resolveSibling(file.getFileName() + ".lost-" + key + "-" + time);
    }

    private static String key(Network network, String service) {
        byte[] name = (network.cluster() + "\n" + network.name() + "\n" + service).getBytes(UTF_8);
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(name), 0, Long.BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM must have SHA-256", e);
        }
    }
}
