package io.dunlin.ipam;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Identifies the owner of an allocation. Requests are idempotent: repeating a request with the same name returns the
 * same value. A requester that has released its value also gets the same value back, as long as the value is still in
 * quarantine.
 *
 * <p>Requesters are ordered by name. This keeps hash map lookups fast even if an attacker chooses names with colliding
 * hash codes.
 *
 * @param name the name, at most {@value #MAX_BYTES} bytes of UTF-8; empty for {@link #ANONYMOUS}
 */
public record Requester(String name) implements Comparable<Requester> {
    public static final int MAX_BYTES = 255;

    private static final int MAX_BYTES_PER_CHAR = 3;

    /**
     * The anonymous requester. Each of its requests allocates a new value, no name is stored, and any anonymous
     * requester may release the value.
     */
    public static final Requester ANONYMOUS = new Requester("");

    public Requester {
        // skip UTF-8 encoding if the name would be within the limit even at three bytes per character
        int length = name.length() * MAX_BYTES_PER_CHAR <= MAX_BYTES ? 0 : name.getBytes(StandardCharsets.UTF_8).length;
        if (length > MAX_BYTES) {
            throw new IllegalArgumentException("requester name of " + length + " bytes is too long (the maximum is "
                    + MAX_BYTES + "): " + Refusal.Invalid.quote(name));
        }
        if (hasUnpairedSurrogate(name)) {
            throw new IllegalArgumentException(
                    "requester name contains an unpaired surrogate: " + Refusal.Invalid.quote(name));
        }
    }

    /** Returns whether {@code name} contains an unpaired surrogate, which UTF-8 cannot encode. */
    private static boolean hasUnpairedSurrogate(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (Character.isSurrogate(name.charAt(i))) {
                boolean isPair = Character.isHighSurrogate(name.charAt(i))
                        && i + 1 < name.length()
                        && Character.isLowSurrogate(name.charAt(i + 1));
                if (!isPair) {
                    return true;
                }
                i++;
            }
        }
        return false;
    }

    /**
     * Decodes a requester from its name in UTF-8.
     *
     * @throws IllegalArgumentException if the bytes are not valid UTF-8, or the name is too long
     */
    static Requester ofUtf8(byte[] utf8) {
        if (utf8.length == 0) {
            return ANONYMOUS;
        }
        var requester = new Requester(new String(utf8, StandardCharsets.UTF_8));
        if (!Arrays.equals(requester.utf8(), utf8)) {
            throw new IllegalArgumentException("requester name is not valid UTF-8");
        }
        return requester;
    }

    public boolean isAnonymous() {
        return name.isEmpty();
    }

    byte[] utf8() {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public int compareTo(Requester other) {
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return isAnonymous() ? "an anonymous requester" : name;
    }
}
