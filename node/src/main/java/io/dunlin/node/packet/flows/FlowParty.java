package io.dunlin.node.packet.flows;

import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.RecentFlow;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One side of a flow. All its names are legal, and therefore safe in a terminal and in a shell command.
 *
 * @param isTrusted whether rules may match the services
 * @param isNameTrusted whether rules may match the endpoint's name
 */
record FlowParty(
        String endpoint,
        String node,
        List<String> services,
        IpAddress address,
        boolean isTrusted,
        boolean isNameTrusted)
        implements RecentFlow.Party {
    /** Returns the endpoint, or else the virtual IP of the service, or else a party without names. */
    static FlowParty of(@Nullable Identity identity, @Nullable String service, IpAddress address) {
        if (identity == null) {
            List<String> services = service == null ? List.of() : List.of(service.toLowerCase(Locale.ROOT));
            return new FlowParty("", "", services, address, false, false);
        }
        return new FlowParty(
                identity.endpoint(),
                identity.node(),
                identity.services().stream().filter(LegalName::isLegal).toList(),
                address,
                identity.isTrusted(),
                identity.isNameTrusted());
    }

    /** Returns the source of a rule that matches this party as a caller. */
    Optional<String> ruleSource() {
        if (endpoint.isEmpty()) {
            return Optional.of("outside");
        }
        if (isTrusted && !services.isEmpty()) {
            return Optional.of("service=" + services.getFirst());
        }
        return isNameTrusted ? Optional.of("endpoint=" + endpoint) : Optional.empty();
    }
}
