/**
 * Encrypts overlay packets on the underlay using ESP (RFC 4303) with AES-GCM (RFC 4106), encapsulated in UDP (RFC
 * 3948).
 */
@SuppressWarnings("module") // the qualified export names a module that is compiled later
module io.dunlin.ipsec {
    requires transitive io.dunlin.vxlan;
    requires static transitive org.jspecify;
    // Only a JDK without ML-KEM needs it. It is a security provider, so the JVM resolves it if it is on the module
    // path.
    requires static org.bouncycastle.provider;

    exports io.dunlin.ipsec;
    exports io.dunlin.ipsec.internal to
            io.dunlin.daemon,
            io.dunlin.kubernetes,
            io.dunlin.node;
    exports io.dunlin.ipsec.aead;
    exports io.dunlin.ipsec.endpoint;
    exports io.dunlin.ipsec.exchange to
            io.dunlin.kubernetes,
            io.dunlin.overlay;
    exports io.dunlin.ipsec.rotation;
    exports io.dunlin.ipsec.rotation.internal to
            io.dunlin.daemon,
            io.dunlin.node,
            io.dunlin.swarm;
    exports io.dunlin.ipsec.secret to
            io.dunlin.kubernetes,
            io.dunlin.node,
            io.dunlin.overlay;
    exports io.dunlin.ipsec.wire;
}
