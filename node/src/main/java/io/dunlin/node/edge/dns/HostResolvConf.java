package io.dunlin.node.edge.dns;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.lb.dns.upstream.internal.ResolvConf;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The current contents of the host's resolv.conf. The file is checked on every access, and reread if it was replaced or
 * modified. When the host moves to another network, workloads therefore use the new DNS servers just as the host's own
 * programs do. If the file cannot be read, the previous contents (initially empty) remain in effect. Thread-safe.
 */
final class HostResolvConf {
    private static final PrintableLog LOG = PrintableLog.of(HostResolvConf.class);

    /** The maximum number of bytes to read, which exceeds the size of any real resolv.conf. */
    private static final int MAX_BYTES = 65_536;

    private final Path file;
    private final String node;

    /** The most recently parsed contents of the file. Threads that detect the same change may each reread the file. */
    private volatile Snapshot snapshot;

    /** The attributes that change when a file is replaced or modified. */
    private record Stamp(
            FileTime modified, long bytes, @Nullable Object key) {}

    /**
     * The parsed contents of resolv.conf at one point in time.
     *
     * @param stamp the file's attributes, or null if they could not be read
     */
    private record Snapshot(@Nullable Stamp stamp, String text, UpstreamConfig upstream, List<String> search) {}

    /**
     * Loads the host's resolv.conf.
     *
     * @param node the node's name, for log messages
     */
    HostResolvConf(Path file, String node) {
        this.file = file;
        this.node = node;
        this.snapshot = read(stamp(), "");
    }

    /** Returns the upstream servers and their timeouts. */
    UpstreamConfig upstream() {
        Snapshot latest = current();
        // Parse again if a name server has an IPv6 zone ID ("%eth0"): the interface may be created after the file was
        // read, or be recreated with another index.
        return latest.text().contains("%")
                ? ResolvConf.upstream(latest.text(), HostResolvConf::interfaceIndex, _ -> {})
                : latest.upstream();
    }

    List<String> search() {
        return current().search();
    }

    private Snapshot current() {
        Snapshot last = snapshot;
        Stamp latest = stamp();
        if (!Objects.equals(latest, last.stamp())) {
            last = read(latest, last.text());
            snapshot = last;
        }
        return last;
    }

    private static int interfaceIndex(String name) {
        try {
            NetworkInterface found = NetworkInterface.getByName(name);
            return found == null ? 0 : found.getIndex();
        } catch (SocketException e) {
            return 0;
        }
    }

    private @Nullable Stamp stamp() {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return new Stamp(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Reads and parses the file, keeping the previous contents if it cannot be read.
     *
     * @param latest the file's attributes from before the read, so that a concurrent modification is detected on the next
     *     access
     */
    private Snapshot read(@Nullable Stamp latest, String previous) {
        String text = previous;
        try (var in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
        } catch (IOException e) {
            if (e instanceof NoSuchFileException && previous.isEmpty()) {
                LOG.debug(
                        "node {}: this host has no {}", node, file); // This is normal on Windows and in minimal images.
            } else {
                LOG.warn("node {}: cannot read {}; keeping its previous contents", node, file, e);
            }
        }
        UpstreamConfig upstream = ResolvConf.upstream(
                text,
                HostResolvConf::interfaceIndex,
                line -> LOG.info("node {}: {}: ignoring \"{}\"", node, file, line));
        LOG.debug("node {}: forwarding external DNS queries to {}", node, upstream.servers());
        return new Snapshot(
                latest, text, upstream, ResolvConf.parse(text, _ -> {}).search());
    }
}
