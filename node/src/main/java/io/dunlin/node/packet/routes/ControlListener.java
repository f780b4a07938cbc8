package io.dunlin.node.packet.routes;

/**
 * Receives the control frames that arrive on the data path. The methods run on any worker thread and must not block.
 * The frames are rate-limited per source but not authenticated, and the listener owns the arrays.
 */
public interface ControlListener {
    /** The first byte of every control frame. */
    byte FRAME_TYPE = 0x50;

    /** The length of a dial-back token, in bytes. */
    int TOKEN_LENGTH = 16;

    /**
     * Handles a control frame.
     *
     * @param from the address or link from which the frame arrived
     * @param viaRelay the node ID of the last relay, or 0 if the frame was not relayed
     * @param frame the frame, starting with {@link #FRAME_TYPE}
     */
    void frame(NextHop from, long viaRelay, byte[] frame);

    /** Handles the token of a dial-back datagram. */
    void dialBack(byte[] token);
}
