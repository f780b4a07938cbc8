package io.dunlin.links.envelope;

import io.dunlin.gossip.wire.Bytes;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message on a link. {@link LinkMessageCodec} has the format. */
public sealed interface LinkMessage
        permits Envelope,
                LinkMessage.Open,
                LinkMessage.Opened,
                LinkMessage.CheckRequest,
                LinkMessage.CheckReport,
                LinkMessage.Referral {
    /** The bit of the gossip port over TCP, in a set of ports. */
    int GOSSIP_TCP = 1;

    int GOSSIP_UDP = 2;
    int DATA_PATH = 4;

    /**
     * Puts a link to use for packets. An outbound-only member repeats it on a quiet link, as a heartbeat.
     *
     * @param asHome whether the receiver is asked to be a home node of the sender
     */
    record Open(boolean asHome) implements LinkMessage {}

    /** Answers {@link Open}. */
    record Opened(boolean isAccepted) implements LinkMessage {}

    /**
     * Asks the receiver to send a token to the sender's advertised addresses, once to each of the given ports.
     *
     * @param dataPath the address of the sender's data path, or null if it has none
     */
    record CheckRequest(
            Bytes token,
            int ports,
            InetSocketAddress gossip,
            @Nullable InetSocketAddress dataPath) implements LinkMessage {}

    /**
     * Answers {@link CheckRequest}, after the tokens have been sent.
     *
     * @param observed the source address of the link
     * @param dialed the ports to which the token was sent
     * @param undialable the ports at addresses that the sender can never reach, such as those of the other IP version
     * @param untestable the ports that the sender has no means to test, or no capacity
     * @param membersWithoutSupport up to {@value #MAX_NAMES} live members that do not support routing
     */
    record CheckReport(
            InetSocketAddress observed, int dialed, int undialable, int untestable, List<String> membersWithoutSupport)
            implements LinkMessage {
        public static final int MAX_NAMES = 16;
    }

    /**
     * Answers {@link CheckRequest} on an outbound-only member, which cannot check others.
     *
     * @param homes up to {@value #MAX_ADDRESSES} addresses at which its home nodes accept links
     */
    record Referral(List<InetSocketAddress> homes) implements LinkMessage {
        public static final int MAX_ADDRESSES = 8;
    }
}
