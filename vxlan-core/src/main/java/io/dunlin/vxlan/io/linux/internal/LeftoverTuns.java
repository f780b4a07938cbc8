package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.io.linux.TunBuilder;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The {@linkplain TunBuilder#persistent persistent} devices of one owner that no process has open. The devices
 * themselves are the only record of them. Immutable and thread-safe.
 *
 * @since 0.7.0
 */
public final class LeftoverTuns {
    private final String owner;

    /** Selects the devices that were built with this owner. */
    public LeftoverTuns(String owner) {
        this.owner = Objects.requireNonNull(owner, "owner");
    }

    /** Returns the addresses that a leftover device was built with, or an empty list if there is no such device. */
    public List<IpAddress> addressesOf(NetworkNamespace namespace, String device) throws IOException {
        return namespace.callBriefly(() -> {
            try (var netlink = NetlinkSocket.open()) {
                return AbandonedTuns.aliasOf(netlink, device)
                        .filter(alias -> alias.isOwnedBy(owner))
                        .map(TunAlias::addresses)
                        .orElse(List.of());
            }
        });
    }

    /**
     * Deletes the leftover devices and their {@link ReplyRoutes}, in every network namespace that is mounted or has a
     * visible process.
     *
     * @return the number of deleted devices
     * @throws IOException if a device cannot be deleted; the others are still deleted
     */
    public int deleteAll() throws IOException {
        int deleted = 0;
        IOException failure = null;
        for (Path path : VisibleNamespaces.list()) {
            try {
                deleted += NetworkNamespace.of(path).call(this::deleteInCurrentNamespace);
            } catch (IOException e) {
                if (failure == null && !isOutOfReach(path, e)) {
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
        return deleted;
    }

    /** Returns whether the namespace has just gone, or is one in which this process could not have created a device. */
    private static boolean isOutOfReach(Path namespace, IOException failure) {
        return failure instanceof LinuxException linux
                && List.of(Errno.ENOENT, Errno.ESRCH, Errno.EACCES, Errno.EPERM, Errno.EINVAL)
                        .contains(linux.errno())
                && !NetworkNamespace.of(namespace).canEnter();
    }

    private int deleteInCurrentNamespace() throws IOException {
        int deleted = 0;
        try (var netlink = NetlinkSocket.open()) {
            for (Map.Entry<String, TunAlias> device :
                    AbandonedTuns.find(netlink).entrySet()) {
                if (device.getValue().isOwnedBy(owner)) {
                    Link link = Link.named(netlink, device.getKey());
                    ReplyRoutes.removeRulesOf(netlink, link, device.getValue().addresses());
                    link.delete();
                    deleted++;
                }
            }
        }
        return deleted;
    }
}
