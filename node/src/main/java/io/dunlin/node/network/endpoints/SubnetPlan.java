package io.dunlin.node.network.endpoints;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The address layout of a network's subnets. Each subnet has a gateway address, by default its first host address,
 * which the node handles itself. The network address and the IPv4 broadcast address are reserved. All other addresses are
 * available for endpoints and services. Immutable.
 *
 * @param network the complete specification, with VNI and subnets
 * @param customGateways the gateway addresses that replace the first address of their subnet
 * @param mtu the size of the largest inner IP packet, in bytes
 */
public record SubnetPlan(NetworkSpec network, Vni vni, List<IpAddress> customGateways, int mtu) {
    public SubnetPlan {
        customGateways = List.copyOf(customGateways);
    }

    public List<IpAddress> gateways() {
        return network.subnets().stream().map(this::gatewayOf).toList();
    }

    /** Returns the gateway address of each subnet in which the endpoint has an address. */
    public List<IpAddress> gatewaysOf(EndpointSpec endpoint) {
        return endpoint.addresses().stream()
                .flatMap(address -> network.subnetOf(address).stream())
                .map(this::gatewayOf)
                .toList();
    }

    /** Returns whether the address can be assigned to an endpoint or service. */
    boolean admits(IpAddress address) {
        return network.subnetOf(address)
                .filter(subnet -> specialUse(address, subnet) == null)
                .isPresent();
    }

    /**
     * Checks that the address can be assigned to an endpoint or service.
     *
     * @param subject a description of the endpoint or service, for the error message
     * @throws IllegalArgumentException if the address is reserved or outside the subnets
     */
    public void require(String subject, IpAddress address) {
        Cidr subnet = network.subnetOf(address)
                .orElseThrow(() -> new IllegalArgumentException(subject + ": address " + address
                        + " is not in network \"" + network.name() + "\", whose subnets are " + network.subnets()));
        String use = specialUse(address, subnet);
        if (use != null) {
            throw new IllegalArgumentException(subject + ": address " + address + " is " + use + " (" + subnet + ")");
        }
    }

    /** Describes what the address is reserved for, or returns null if it is assignable. */
    private @Nullable String specialUse(IpAddress address, Cidr subnet) {
        return address.equals(gatewayOf(subnet))
                ? "the network's gateway"
                : address.equals(subnet.base())
                        ? "the subnet's network address"
                        : address.isIpv4() && address.equals(subnet.last()) ? "the subnet's broadcast address" : null;
    }

    /** Adds the network and its gateway and broadcast routes to the forwarding table. */
    public void writeRoutes(ForwardingTable.Edit table) {
        table.putNetwork(new ForwardingTable.Network(vni, mtu, network.isEncrypted(), gateway(true), gateway(false)));
        for (Cidr subnet : network.subnets()) {
            table.putRoute(vni, gatewayOf(subnet), new Route.Gateway());
            if (subnet.base().isIpv4()) {
                table.putRoute(vni, subnet.last(), new Route.Drop(DropReason.MULTICAST));
            }
        }
    }

    public void removeRoutes(ForwardingTable.Edit table) {
        for (Cidr subnet : network.subnets()) {
            table.removeRoute(vni, gatewayOf(subnet));
            table.removeRoute(vni, subnet.last());
        }
        table.removeNetwork(vni);
    }

    private @Nullable IpAddress gateway(boolean ipv4) {
        return gateways().stream()
                .filter(gateway -> gateway.isIpv4() == ipv4)
                .findFirst()
                .orElse(null);
    }

    private IpAddress gatewayOf(Cidr subnet) {
        for (IpAddress gateway : customGateways) {
            if (subnet.contains(gateway)) {
                return gateway;
            }
        }
        return subnet.address(1);
    }
}
