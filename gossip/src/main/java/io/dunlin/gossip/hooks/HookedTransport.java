package io.dunlin.gossip.hooks;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport;
import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A transport on top of a member's sockets, which the protocol also consults on joins and probes. */
public interface HookedTransport extends Transport, ProtocolHooks {
    /** Creates the transport of one member, before that member starts. */
    interface Factory {
        /**
         * Wraps the member's sockets.
         *
         * @param port makes the member's TCP port serve another protocol too
         * @param clock the protocol thread
         */
        HookedTransport create(
                Transport sockets, Consumer<PortGuest> port, Clock clock, RandomGenerator random, SecureRandom entropy);
    }
}
