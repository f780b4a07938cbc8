package io.dunlin.lb.dns.internal;

/** The DNS response codes that this server uses (IANA registry "DNS RCODEs"). Codes above 15 require EDNS. */
public final class Rcode {
    public static final int NOERROR = 0;
    /** The query is malformed. */
    public static final int FORMERR = 1;
    /** Server failure: no upstream server provided an answer. */
    public static final int SERVFAIL = 2;
    /** The name does not exist. */
    public static final int NXDOMAIN = 3;
    /** The opcode is not implemented. */
    public static final int NOTIMP = 4;

    public static final int REFUSED = 5;
    /** The EDNS version is not supported (RFC 6891 section 9). */
    public static final int BADVERS = 16;

    private Rcode() {}
}
