package io.dunlin.ipsec.rotation.internal;

/** Describes who else can obtain the keys of the security associations between two nodes. Weakest first. */
public enum KeyProtection {
    /**
     * The keys include the secret of an unauthenticated key exchange between the two nodes. A member that only listens
     * cannot derive them, but one that forges messages can insert itself between the nodes.
     */
    PAIRWISE,

    /** The keys include the secret of a key exchange that the peer has signed, so only the two nodes have them. */
    SIGNED
}
