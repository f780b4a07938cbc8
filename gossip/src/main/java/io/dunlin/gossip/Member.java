package io.dunlin.gossip;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.net.InetSocketAddress;

/**
 * An immutable snapshot of a member, as seen by the local member.
 *
 * @param name the member's name, unique in the cluster
 * @param address the advertised address, at which the member receives gossip over UDP and TCP
 * @param meta the member's metadata, up to 512 bytes
 * @param versions the protocol versions that the member supports and uses
 * @param state the member's state according to the failure detector
 */
@SuppressWarnings("exports") // Only memberlist's own protocol needs the versions.
public record Member(String name, InetSocketAddress address, Bytes meta, Versions versions, State state) {
    /**
     * A member's state according to the failure detector. A suspect member is still part of the cluster. A member that
     * is dead or has left remains in the member list until it is purged.
     */
    public enum State {
        ALIVE,
        /** The member has missed a probe, and is declared dead unless it refutes the suspicion in time. */
        SUSPECT,
        /** The failure detector has declared the member dead. */
        DEAD,
        /** The member has left the cluster gracefully. */
        LEFT
    }
}
