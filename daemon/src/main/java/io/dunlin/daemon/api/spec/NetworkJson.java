package io.dunlin.daemon.api.spec;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NetworkSpec.Encryption;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON representation of a network in a create request. Only the name is required:
 * <pre>{@code
 * {"name":"backend","vni":4096,"subnets":["10.1.0.0/24"],"internal":true,"mtu":1400,"gateway":false}
 * }</pre>
 *
 * @param encrypted true to require encryption, which is the default; false is refused
 * @param plaintext whether the network opts out of encryption
 * @param gateway whether this node provides external connectivity to its endpoints in the network; not available in a
 *     swarm
 * @param mtu the overlay MTU in bytes, or 0 to derive it from the underlay MTU; not available in a swarm
 * @param attachable whether endpoints may be attached manually; always allowed on a standalone node
 * @param multicast whether the network carries multicast and broadcast
 * @param egress the rules that narrow this node's for the network, or null; not available in a swarm
 * @param swarm the swarm-only settings
 */
public record NetworkJson(
        @JsonProperty(required = true) String name,
        @Nullable Integer vni,
        List<String> subnets,
        @Nullable Boolean encrypted,
        boolean plaintext,
        boolean internal,
        boolean gateway,
        int mtu,
        boolean attachable,
        boolean multicast,
        @Nullable EgressJson egress,
        @JsonUnwrapped SwarmOptions swarm) {
    /**
     * The swarm-only network settings.
     *
     * @param gateways the gateway addresses, at most one per subnet; the default is a subnet's first address
     * @param ranges the IP ranges within the subnets from which endpoint addresses are allocated
     * @param ingress whether this is the ingress network, which carries traffic for published ports
     * @param underlayMtu the underlay MTU in bytes, or 0 to let each node use its own
     */
    public record SwarmOptions(
            List<String> gateways, List<String> ranges, boolean ingress, Map<String, String> labels, int underlayMtu) {
        public static final SwarmOptions NONE = new SwarmOptions(List.of(), List.of(), false, Map.of(), 0);
    }

    public static NetworkJson of(
            NetworkSpec spec, NetworkOptions options, boolean hasGateway, boolean isAttachable, SwarmOptions swarm) {
        Vni vni = spec.vni();
        return new NetworkJson(
                spec.name(),
                vni == null ? null : vni.value(),
                spec.subnets().stream().map(Cidr::toString).toList(),
                spec.encryption() == Encryption.REQUIRED ? true : null,
                spec.isPlaintext(),
                spec.isInternal(),
                hasGateway,
                spec.mtu(),
                isAttachable,
                options.hasMulticast(),
                null,
                swarm);
    }

    /** Returns a copy with the given egress rules. */
    public NetworkJson egress(@Nullable EgressJson rules) {
        return new NetworkJson(
                name, vni, subnets, encrypted, plaintext, internal, gateway, mtu, attachable, multicast, rules, swarm);
    }

    /**
     * Converts this object to a network specification for a standalone node.
     *
     * @throws BadInput if a value is invalid or requires a swarm
     */
    public NetworkSpec toSpec() {
        if (!swarm.equals(SwarmOptions.NONE)) {
            throw new BadInput(
                    "\"gateways\", \"ranges\", \"ingress\", \"labels\" and \"underlayMtu\" apply only to the networks of a swarm:"
                            + " initialize one with \"overlay-node swarm init\"");
        }
        return commonSpec();
    }

    /** Returns the options that complement {@link #toSpec}. */
    public NetworkOptions toOptions() {
        NetworkOptions options = multicast ? NetworkOptions.DEFAULT.multicast() : NetworkOptions.DEFAULT;
        return egress == null ? options : options.egress(egress.toRules());
    }

    /**
     * Converts this object to a swarm network specification.
     *
     * @throws BadInput if a setting is not supported in a swarm
     * @throws IllegalArgumentException if a value is invalid
     */
    public SwarmNetworkSpec toSwarmSpec() {
        if (gateway) {
            throw new BadInput(
                    "--opt gateway is not available in a swarm: enable it for each endpoint with \"overlay-node endpoint attach --gateway\"");
        }
        if (egress != null) {
            throw new BadInput(
                    "egress rules for a network are not available in a swarm: set them for each endpoint with \"overlay-node endpoint attach\"");
        }
        if (mtu != 0) {
            throw new BadInput(
                    "--mtu " + mtu
                            + " is not available in a swarm: set the underlay's MTU with --opt com.docker.network.driver.mtu=N");
        }
        SwarmNetworkSpec spec = SwarmNetworkSpec.of(commonSpec());
        for (String address : swarm.gateways()) {
            spec = spec.gateway(address);
        }
        for (String range : swarm.ranges()) {
            spec = spec.range(range);
        }
        for (Map.Entry<String, String> label : swarm.labels().entrySet()) {
            spec = spec.label(label.getKey(), label.getValue());
        }
        spec = spec.underlayMtu(swarm.underlayMtu());
        spec = multicast ? spec.multicast() : spec;
        spec = attachable ? spec : spec.notAttachable();
        return swarm.ingress() ? spec.ingress() : spec;
    }

    private NetworkSpec commonSpec() {
        return BadInput.validated(() -> new NetworkSpec(
                name,
                vni == null ? null : new Vni(vni),
                subnets.stream().map(Cidr::parse).toList(),
                encryption(),
                internal,
                mtu));
    }

    private Encryption encryption() {
        if (encrypted == null) {
            return plaintext ? Encryption.PLAINTEXT : Encryption.DEFAULT;
        }
        if (!encrypted) {
            throw new BadInput(
                    "\"encrypted\": false is not accepted, because networks are encrypted by default: remove it, and"
                            + " set \"plaintext\": true if the network must send clear text");
        }
        if (plaintext) {
            throw new BadInput("\"plaintext\" contradicts \"encrypted\": remove one of them");
        }
        return Encryption.REQUIRED;
    }
}
