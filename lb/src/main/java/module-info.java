/** Virtual IP load balancing in the data path, and DNS service discovery. Both use the same service table. */
module io.dunlin.lb {
    requires transitive io.dunlin.vxlan;
    requires static transitive org.jspecify;
    requires com.github.benmanes.caffeine;
    requires org.pcollections;

    exports io.dunlin.lb;
    exports io.dunlin.lb.dns;
    exports io.dunlin.lb.dns.server;
    exports io.dunlin.lb.dns.upstream;
}
