package io.dunlin.ipsec.aead;

/**
 * A version of ipsec-mb, and what follows from it. The figures are those of its intel-ipsec-mb.h.
 *
 * @param number as {@code imb_get_version} returns it: a byte each for major, minor and patch
 */
record IpsecMbVersion(int number) {

    // IMB_FEATURE_...
    private static final long AVX2 = 1L << 6;
    private static final long VAES = 1L << 12;
    private static final long VPCLMULQDQ = 1L << 13;
    private static final long GFNI = 1L << 16;
    private static final long OSXSAVE = 1L << 27;

    /** Whether the layout of its structures is known. */
    boolean isKnown() {
        return number == 0x1_03_00 || isTwo();
    }

    private boolean isTwo() {
        return number >>> Byte.SIZE == 0x2_00;
    }

    /** Bytes of {@code struct gcm_key_data}. */
    long keyDataSize() {
        return isTwo() ? 1264 : 1008;
    }

    /**
     * Whether the library passes over its fastest AES-GCM for this processor. It chooses the code of all its algorithms at once, and takes that for VAES only where there is GFNI too.
     * AMD's Zen 3 has none, and AES-GCM needs none.
     *
     * @param features as {@code imb_get_feature_flags} returns them
     */
    boolean overlooksVaes(long features) {
        long needed = AVX2 | VAES | VPCLMULQDQ | OSXSAVE;
        return isTwo() && (features & (needed | GFNI)) == needed;
    }

    @Override
    public String toString() {
        return (number >>> 16) + "." + (number >>> 8 & 0xff) + "." + (number & 0xff);
    }
}
