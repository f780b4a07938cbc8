package io.dunlin.lb.dns.internal;

/** The DNS resource record types and classes that this server uses (IANA registry "Resource Record (RR) TYPEs"). */
public final class RecordType {
    public static final int A = 1;
    public static final int SOA = 6;
    public static final int PTR = 12;
    public static final int AAAA = 28;
    /** The EDNS pseudo-record (RFC 6891), which is not valid in a question. */
    public static final int OPT = 41;
    /** A query for all records of a name, which is often abused for amplification attacks (RFC 8482). */
    public static final int ANY = 255;

    /** The class "Internet". */
    public static final int CLASS_IN = 1;

    private static final int FIRST_META = 128;
    private static final int LAST_META = 255;

    private RecordType() {}

    /**
     * Returns whether the type is a query type or meta-type, such as a zone transfer, and not a data type (RFC 6895
     * section 3.1).
     */
    public static boolean isMeta(int type) {
        return type == OPT || type >= FIRST_META && type <= LAST_META;
    }
}
