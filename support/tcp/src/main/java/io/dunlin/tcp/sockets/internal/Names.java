package io.dunlin.tcp.sockets.internal;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;

/** Resolves host names to addresses. */
@FunctionalInterface
public interface Names {
    /** Returns the addresses of a host in order of preference, or an empty list if the name is unknown. May block. */
    List<IpAddress> find(String host);

    /** Returns why a name has no address, if that is known. Must not block. */
    default Optional<String> causeOfMissing(String host) {
        return Optional.empty();
    }
}
