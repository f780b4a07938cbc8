package io.dunlin.lb.dns;

import org.jspecify.annotations.Nullable;

/**
 * The DNS data of one domain name. Immutable; the entries of a hash bucket form a linked list.
 *
 * @param name the name in wire format and lower case
 * @param byKind the addresses for each {@link Kind} of name. For example, {@code a.b} may be both an endpoint with that
 *     name and the endpoint {@code a} of network {@code b}
 * @param addresses the addresses to answer with, which are the first non-null element of {@code byKind}
 * @param descendants the number of defined subdomains of this name. If positive, the name exists even if it has no records
 *     itself (an empty non-terminal, RFC 8020)
 */
@SuppressWarnings("ArrayRecordComponent") // The arrays are never compared or modified.
record NameEntry(
        byte[] name,
        @Nullable Addresses[] byKind,
        Addresses addresses,
        int descendants,
        @Nullable NameEntry next) {
    private static final @Nullable Addresses[] UNDEFINED = new Addresses[Kind.values().length];

    /**
     * The type of object that a DNS name refers to: a service, a service's tasks, the endpoints with an alias, or an
     * endpoint. Each type has a second constant for names that are qualified with the network name. The constants are
     * listed in order of precedence.
     */
    enum Kind {
        SERVICE(0),
        SERVICE_OF_NETWORK(1),
        TASKS(2),
        TASKS_OF_NETWORK(3),
        ENDPOINT_ALIAS(4),
        ENDPOINT_ALIAS_OF_NETWORK(5),
        ENDPOINT(6),
        ENDPOINT_OF_NETWORK(7);

        private final int index;

        Kind(int index) {
            this.index = index;
        }
    }

    /** Returns an entry for a DNS name that has no addresses yet. */
    static NameEntry named(byte[] name) {
        return new NameEntry(name, UNDEFINED, Addresses.NONE, 0, null);
    }

    boolean isDefined() {
        for (Addresses one : byKind) {
            if (one != null) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the parent domains exist because of this name. The unqualified alias {@code mail.example.com} must
     * not hide {@code example.com}.
     */
    boolean impliesParents() {
        for (int i = 0; i < byKind.length; i++) {
            if (byKind[i] != null && i != Kind.ENDPOINT_ALIAS.index) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the name resolves to a service or its tasks. */
    boolean isService() {
        for (int i = 0; i < Kind.ENDPOINT_ALIAS.index; i++) {
            if (byKind[i] != null) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the name resolves as an alias of endpoints. */
    boolean isEndpointAlias() {
        return !isService() && (get(Kind.ENDPOINT_ALIAS) != null || get(Kind.ENDPOINT_ALIAS_OF_NETWORK) != null);
    }

    @Nullable
    Addresses get(Kind kind) {
        return byKind[kind.index];
    }

    NameEntry with(Kind kind, @Nullable Addresses changed) {
        @Nullable Addresses[] all = byKind.clone();
        all[kind.index] = changed;
        return new NameEntry(name, all, first(all), descendants, next);
    }

    private static Addresses first(@Nullable Addresses[] all) {
        for (Addresses one : all) {
            if (one != null) {
                return one;
            }
        }
        return Addresses.NONE;
    }

    NameEntry withDescendants(int count) {
        return new NameEntry(name, byKind, addresses, count, next);
    }

    NameEntry withNext(@Nullable NameEntry following) {
        return new NameEntry(name, byKind, addresses, descendants, following);
    }
}
