package io.dunlin.ipsec.aead;

/**
 * A version of ipsec-mb and its version-dependent properties. The constants are from intel-ipsec-mb.h.
 *
 * @param number the result of {@code imb_get_version}: one byte each for major, minor and patch
 */
record IpsecMbVersion(int number) {

    // IMB_FEATURE_...
    private static final long AVX2 = 1L << 6;
    private static final long VAES = 1L << 12;
    private static final long VPCLMULQDQ = 1L << 13;
    private static final long GFNI = 1L << 16;
    private static final long OSXSAVE = 1L << 27;

    /** Returns whether the structure layouts of this version are known. */
    boolean isKnown() {
        return number == 0x1_03_00 || isTwo();
    }

    private boolean isTwo() {
        return number >>> Byte.SIZE == 0x2_00;
    }

    /** Returns the size of {@code struct gcm_key_data}, in bytes. */
    long keyDataSize() {
        return isTwo() ? 1264 : 1008;
    }

    /**
     * Returns whether the library fails to select its fastest AES-GCM code for this CPU. It selects one code path for
     * all algorithms, and uses VAES only if GFNI is also present. AMD Zen 3 lacks GFNI, which AES-GCM does not need.
     *
     * @param features the result of {@code imb_get_feature_flags}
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
