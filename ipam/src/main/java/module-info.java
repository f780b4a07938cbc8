/**
 * IP address management (IPAM): pools that allocate subnets, addresses, VNIs and ports without duplicates. This module
 * depends only on the JDK.
 */
module io.dunlin.ipam {
    requires static transitive org.jspecify;

    exports io.dunlin.ipam;
}
