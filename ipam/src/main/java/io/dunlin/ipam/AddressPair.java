package io.dunlin.ipam;

/**
 * The two addresses of a requester in a dual-stack network.
 *
 * @since 0.9.0
 */
public record AddressPair(Address ipv4, Address ipv6) {}
