package io.dunlin.ipam;

import java.util.Objects;

/**
 * An allocation or release command for {@link IpamState#apply}. Every command carries a timestamp in milliseconds, and
 * all timestamps must come from the same clock. If timestamps go backwards, a pool uses the latest timestamp it has
 * seen instead.
 *
 * @param <T> the type of the value that is allocated or released
 */
public sealed interface Command<T> {
    /** Returns the owner for which the value is allocated or released. */
    Requester requester();

    /** Returns the command's timestamp in milliseconds, by which quarantines begin and expire. */
    long nowMillis();

    /** Allocates the next free subnet from the IPv4 or IPv6 address pools. */
    record RequestSubnet(Requester requester, Family family, long nowMillis) implements Command<Subnet> {
        public RequestSubnet {
            Objects.requireNonNull(requester, "requester");
            Objects.requireNonNull(family, "family");
        }
    }

    /** Allocates one IPv4 and one IPv6 subnet atomically. */
    record RequestSubnetPair(Requester requester, long nowMillis) implements Command<SubnetPair> {
        public RequestSubnetPair {
            Objects.requireNonNull(requester, "requester");
        }
    }

    /**
     * Allocates a specific subnet, which need not be part of an address pool. No overlapping subnet can be allocated
     * until this one is released.
     */
    record ClaimSubnet(Requester requester, AddressPlan plan, long nowMillis) implements Command<Subnet> {
        public ClaimSubnet {
            Objects.requireNonNull(requester, "requester");
            Objects.requireNonNull(plan, "plan");
        }
    }

    /** Releases a subnet that has no allocated addresses. */
    record ReleaseSubnet(Requester requester, Subnet subnet, long nowMillis) implements Command<Subnet> {
        public ReleaseSubnet {
            Objects.requireNonNull(requester, "requester");
            Objects.requireNonNull(subnet, "subnet");
        }
    }

    /** Allocates the next free address in an allocated subnet. */
    record RequestAddress(Requester requester, Subnet subnet, long nowMillis) implements Command<Address> {
        public RequestAddress {
            Objects.requireNonNull(requester, "requester");
            Objects.requireNonNull(subnet, "subnet");
        }
    }

    /** Allocates a specific address in an allocated subnet. */
    record ClaimAddress(Requester requester, Subnet subnet, Address address, long nowMillis)
            implements Command<Address> {
        public ClaimAddress {
            Objects.requireNonNull(requester, "requester");
            Objects.requireNonNull(subnet, "subnet");
            Objects.requireNonNull(address, "address");
        }
    }

    /** Releases an address that the requester holds in an allocated subnet. */
    record ReleaseAddress(Requester requester, Subnet subnet, Address address, long nowMillis)
            implements Command<Address> {
        public ReleaseAddress {
            Objects.requireNonNull(requester, "requester");
            Objects.requireNonNull(subnet, "subnet");
            Objects.requireNonNull(address, "address");
        }
    }

    /** Allocates the next free VNI or port. */
    record RequestNumber(Requester requester, NumberSpace space, long nowMillis) implements Command<Integer> {
        public RequestNumber {
            Objects.requireNonNull(requester, "requester");
            Objects.requireNonNull(space, "space");
        }
    }

    /** Allocates a specific VNI or port. */
    record ClaimNumber(Requester requester, NumberSpace space, int number, long nowMillis) implements Command<Integer> {
        public ClaimNumber {
            Objects.requireNonNull(requester, "requester");
            Objects.requireNonNull(space, "space");
        }
    }

    /** Releases a VNI or port that the requester holds. */
    record ReleaseNumber(Requester requester, NumberSpace space, int number, long nowMillis)
            implements Command<Integer> {
        public ReleaseNumber {
            Objects.requireNonNull(requester, "requester");
            Objects.requireNonNull(space, "space");
        }
    }
}
