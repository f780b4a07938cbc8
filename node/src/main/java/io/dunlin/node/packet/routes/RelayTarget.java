package io.dunlin.node.packet.routes;

/**
 * The contents of the relay header in front of a control frame.
 *
 * @param ticket the {@linkplain PeerRoute#ticketOut outbound ticket} of the route to the relay
 * @param destination the node ID of the frame's recipient
 */
public record RelayTarget(long ticket, long destination) {
    /** Describes the target without its ticket, which is a secret. */
    @Override
    public String toString() {
        return "relay target " + Long.toHexString(destination);
    }
}
