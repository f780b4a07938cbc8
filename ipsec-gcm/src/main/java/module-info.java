/**
 * Encrypts overlay packets on the underlay using ESP (RFC 4303) with AES-GCM (RFC 4106), encapsulated in UDP (RFC
 * 3948).
 */
module io.dunlin.ipsec {
    requires transitive io.dunlin.vxlan;
    requires static transitive org.jspecify;
    requires static org.bouncycastle.provider;

    exports io.dunlin.ipsec;
    exports io.dunlin.ipsec.aead;
    exports io.dunlin.ipsec.rotation;
    exports io.dunlin.ipsec.wire;
}
