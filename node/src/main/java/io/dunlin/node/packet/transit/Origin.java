package io.dunlin.node.packet.transit;

/** The kind of source from which a batch of datagrams was received. */
public enum Origin {
    /** The socket on the node's data-path address. It is the only source of plaintext. */
    MAIN_SOCKET,
    /** A socket on a further local address. */
    EXTRA_SOCKET,
    /** The {@link LinkInbox}. The low 64 bits of each packet's peer address are the node ID of the link's peer. */
    LINK,
    /** A bulk link, which delivers only ESP packets. Their peer address is the VTEP that was invited. */
    BULK_LINK
}
