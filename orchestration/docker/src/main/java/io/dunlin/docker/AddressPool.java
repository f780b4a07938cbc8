package io.dunlin.docker;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The IPAM address pool of a Docker network. Docker requests the pool before it creates the network, and the request
 * does not identify the network. Unless the user specified a subnet, the pool therefore covers all addresses and has a
 * random placeholder gateway. Docker passes that gateway back when it creates the network, so the driver can match the
 * network to its pool.
 *
 * @param id the subnet, or the placeholder gateway address
 */
record AddressPool(String id) {
    /** The name of this IPAM driver's address space. It identifies the Docker networks that use this IPAM driver. */
    static final String SPACE = "dunlin";

    /** The subnet of a pool that covers all addresses. */
    static final String ANY = "0.0.0.0/0";

    // Placeholder gateways are taken from 0.0.0.0/8, which contains no host addresses (RFC 6890).
    private static final int NUMBERS = 1 << 24;

    /** Returns a pool for a network whose subnet is determined by the cluster. */
    static AddressPool any(RandomGenerator random) {
        int number = 1 + random.nextInt(NUMBERS - 1);
        return new AddressPool("0." + (number >> 16) + "." + (number >> 8 & 0xff) + "." + (number & 0xff));
    }

    static AddressPool of(Cidr subnet) {
        return new AddressPool(subnet.toString());
    }

    /**
     * Returns the pool of a network that Docker is creating.
     *
     * @param subnet the subnet in Docker's request
     * @param gateway the gateway in Docker's request, with its prefix length
     */
    static AddressPool of(String subnet, String gateway) {
        return new AddressPool(subnet.equals(ANY) ? gateway.split("/", 2)[0] : subnet);
    }

    /** Returns the subnet that the user specified, if any. */
    Optional<Cidr> subnet() {
        return id.contains("/") ? Optional.of(Cidr.parse(id)) : Optional.empty();
    }

    /** Returns the subnet to report to Docker. */
    String cidr() {
        return subnet().map(Cidr::toString).orElse(ANY);
    }

    /** Returns the gateway to report to Docker, with its prefix length. */
    String gateway() {
        return subnet().map(subnet -> subnet.address(1) + "/" + subnet.prefix()).orElse(id + "/0");
    }

    boolean isGateway(IpAddress address) {
        return subnet().filter(subnet -> subnet.address(1).equals(address)).isPresent();
    }
}
