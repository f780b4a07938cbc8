package io.dunlin.interop.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.testkit.NamespaceLab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs two {@link MulticastPeer}s. The responder's name shows that its reply came from an overlay address. */
@Tag("slow")
class MulticastSocketsNamespaceTest {
    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void multicastAndBroadcastUseTheOverlayWithoutAnySetting() {
        Host first = lab.namespaceHost("first");
        Host second = lab.namespaceHost("second");
        first.java(MulticastPeer.class, "responder")
                .agent("name=responder,network=backend,multicast,subnet=10.6.0.0/23,subnet=fd06::/64,"
                        + first.keyOption())
                .start()
                .awaitLine("responding");

        String output = second.java(MulticastPeer.class, "seeker", NamespaceLab.UNDERLAY)
                .agent("name=seeker,join=" + first.address() + "," + second.keyOption())
                .run();

        assertThat(Steps.in(output)).containsExactlyElementsOf("""
                interface: [dunlin0, true, 10.6.1.255]
                listed: [dunlin0, lo]
                the host's by name: true
                group: socket of responder
                IPv6 group: socket of responder
                subnet broadcast: socket of responder
                limited broadcast: socket of responder
                chosen interface: [dunlin0, dunlin0, true]
                group on that interface: channel of responder
                """.lines().toList());
    }
}
