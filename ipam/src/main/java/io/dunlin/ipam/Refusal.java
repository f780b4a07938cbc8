package io.dunlin.ipam;

/** The reason why an allocation request or a configuration was rejected. */
public sealed interface Refusal {
    /** Returns a one-line, human-readable description. */
    String message();

    /**
     * The pool has no free values.
     *
     * @param pool the name of the pool
     * @param size the number of values in the pool, unsigned
     * @param used the number of values that are allocated or in quarantine, unsigned
     */
    record Exhausted(String pool, long size, long used) implements Refusal {
        @Override
        public String message() {
            return pool + " is exhausted: " + Long.toUnsignedString(used) + " of " + Long.toUnsignedString(size)
                    + " are allocated or in quarantine";
        }
    }

    /**
     * The requested address range overlaps an existing one.
     *
     * @param with the existing range: an allocated subnet, an address pool, or a host network
     * @param what the words that precede {@code with} in the message, such as "the allocated subnet"
     */
    record Overlaps(Subnet wanted, Subnet with, String what) implements Refusal {
        @Override
        public String message() {
            return wanted + " overlaps " + what + " " + with;
        }
    }

    /** The requested number or address is allocated to another requester. */
    record Taken(String wanted) implements Refusal {
        @Override
        public String message() {
            return wanted + " is allocated to another requester";
        }
    }

    /** The requested value is reserved, for example as the network, broadcast or gateway address. */
    record Reserved(String wanted, String pool) implements Refusal {
        @Override
        public String message() {
            return wanted + " is reserved in " + pool;
        }
    }

    /** The requested value was recently released by another requester, and is still in quarantine. */
    record InQuarantine(String wanted, long quarantineMillis) implements Refusal {
        @Override
        public String message() {
            return wanted + " was released less than " + quarantineMillis + " ms ago and is in quarantine";
        }
    }

    /**
     * The requester asked for a specific value, but already holds a different one. It must release its current value
     * first.
     */
    record HoldsAnother(Requester requester, String holds, String wanted) implements Refusal {
        @Override
        public String message() {
            return requester + " already holds " + holds + " and cannot claim " + wanted
                    + ": release the current one first";
        }
    }

    /** The value to release or use is not allocated to this requester. */
    record NotHeld(Requester requester, String what) implements Refusal {
        @Override
        public String message() {
            return what + " is not held by " + requester;
        }
    }

    /**
     * The subnet cannot be released, because some of its addresses are still allocated.
     *
     * @param granted the number of allocated addresses, unsigned
     */
    record InUse(Subnet subnet, long granted) implements Refusal {
        @Override
        public String message() {
            return subnet + " cannot be released: " + Long.toUnsignedString(granted)
                    + " of its addresses are allocated";
        }
    }

    /** The request is invalid and can never succeed. */
    record Invalid(String reason) implements Refusal {
        private static final int MAX_QUOTED = 64;

        @Override
        public String message() {
            return reason;
        }

        static <T> Result<T> because(String reason) {
            return new Result.Refused<>(new Invalid(reason));
        }

        /** Quotes user input for a message, truncating it and replacing control characters. */
        static String quote(String text) {
            String start = text.length() <= MAX_QUOTED ? text : text.substring(0, MAX_QUOTED) + "…";
            return '"' + start.replaceAll("\\p{Cntrl}", "?") + '"';
        }
    }
}
