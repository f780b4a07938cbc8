package io.dunlin.overlay.attach;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.overlay.settings.EndpointSettings;
import java.io.IOException;
import java.util.Objects;

/** Applies the access rules with which a program starts. */
final class MemberRules {
    private static final PrintableLog LOG = PrintableLog.of(MemberRules.class);

    private final EndpointSettings wanted;

    MemberRules(EndpointSettings wanted) {
        this.wanted = wanted;
    }

    /** Sets the rules of the program's service. Without any, the rules that others have set stay in force. */
    void beforeAttach(OverlayNetwork network) throws IOException {
        if (!wanted.policy().isOpen()) {
            String service = Objects.requireNonNull(wanted.spec().service());
            AccessPolicy before = network.policies().get(service);
            if (!before.isOpen() && !before.equals(wanted.policy())) {
                LOG.warn(
                        "replacing the rules of service {} on all nodes: {}, instead of {}",
                        service,
                        wanted.policy(),
                        before);
            }
            try {
                network.policies().set(service, wanted.policy());
            } catch (IllegalStateException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    /** Called when the start has succeeded. */
    void afterStart(OverlayNetwork network) throws IOException {}
}
