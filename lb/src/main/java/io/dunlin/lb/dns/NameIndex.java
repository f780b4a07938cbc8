package io.dunlin.lb.dns;

import io.dunlin.lb.dns.NameEntry.Kind;
import io.dunlin.lb.dns.internal.DnsName;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An immutable hash table that maps DNS names to their addresses. An {@link Edit} copies only the modified
 * {@linkplain PagedArray pages} of the bucket array, and shares all unchanged hash chains. A lookup touches three cache
 * lines, one of which is usually already cached. A persistent tree would touch more.
 */
final class NameIndex {
    static final NameIndex EMPTY = new NameIndex(PagedArray.blank(PagedArray.PAGE_SIZE), 0);

    private final PagedArray<NameEntry> buckets;
    private final int count;

    private NameIndex(PagedArray<NameEntry> buckets, int count) {
        this.buckets = buckets;
        this.count = count;
    }

    @Nullable
    NameEntry find(DnsName name) {
        NameEntry entry = buckets.get(bucket(name.hash(), buckets.size()));
        while (entry != null && !name.isEqual(entry.name())) {
            entry = entry.next();
        }
        return entry;
    }

    /** Returns the entry of a name in wire format and lower case, or null. */
    @Nullable
    NameEntry find(byte[] name) {
        NameEntry entry = buckets.get(bucket(DnsName.hash(name), buckets.size()));
        while (entry != null && !Arrays.equals(name, entry.name())) {
            entry = entry.next();
        }
        return entry;
    }

    private static @Nullable NameEntry find(PagedArray.Edit<NameEntry> buckets, byte[] name) {
        NameEntry entry = buckets.get(bucket(DnsName.hash(name), buckets.size()));
        while (entry != null && !Arrays.equals(name, entry.name())) {
            entry = entry.next();
        }
        return entry;
    }

    private static int bucket(int hash, int buckets) {
        return hash * 0x9E37_79B9
                // Select the bucket from the upper bits of the product, because they depend on all bits of the hash.
                >>> Integer.numberOfLeadingZeros(buckets - 1);
    }

    Edit edit() {
        return new Edit(this);
    }

    /** A set of changes that produces a new index. Not thread-safe. */
    static final class Edit {
        private PagedArray.Edit<NameEntry> buckets;
        private int count;

        private Edit(NameIndex before) {
            buckets = before.buckets.edit();
            count = before.count;
        }

        NameIndex commit() {
            return new NameIndex(buckets.commit(), count);
        }

        /**
         * Returns the addresses registered for a lower-case DNS name, or null if there are none. {@code kind} selects
         * whether to look up the name as a service, a service's tasks or an endpoint.
         */
        @Nullable
        Addresses get(byte[] name, Kind kind) {
            NameEntry entry = find(buckets, name);
            return entry == null ? null : entry.get(kind);
        }

        /**
         * Sets the addresses for a DNS name. {@code kind} specifies whether the name refers to a service, a service's
         * tasks or an endpoint.
         *
         * @param name the name in lower case
         * @param addresses the new addresses, or null to remove them
         */
        void put(byte[] name, Kind kind, @Nullable Addresses addresses) {
            NameEntry before = find(buckets, name);
            NameEntry after = (before == null ? NameEntry.named(name) : before).with(kind, addresses);
            replace(after);
            boolean wasCounted = before != null && before.impliesParents();
            if (wasCounted != after.impliesParents()) {
                adjustDescendantCounts(name, wasCounted ? -1 : 1);
            }
        }

        /** Adjusts the subdomain count of every parent domain of the name. */
        private void adjustDescendantCounts(byte[] name, int change) {
            for (int at = 1 + name[0]; name[at] != 0; at += 1 + name[at]) {
                byte[] ancestor = Arrays.copyOfRange(name, at, name.length);
                NameEntry entry = find(buckets, ancestor);
                NameEntry known = entry == null ? NameEntry.named(ancestor) : entry;
                replace(known.withDescendants(known.descendants() + change));
            }
        }

        private void replace(NameEntry entry) {
            int bucket = bucket(DnsName.hash(entry.name()), buckets.size());
            NameEntry chain = null;
            for (NameEntry other = buckets.get(bucket); other != null; other = other.next()) {
                if (Arrays.equals(other.name(), entry.name())) {
                    count--;
                } else {
                    chain = other.withNext(chain);
                }
            }
            if (entry.isDefined() || entry.descendants() > 0) {
                chain = entry.withNext(chain);
                count++;
            }
            buckets.put(bucket, chain);
            if (count > buckets.size()) {
                grow();
            }
        }

        private void grow() {
            PagedArray.Edit<NameEntry> grown = PagedArray.Edit.blank(4 * buckets.size());
            for (int i = 0; i < buckets.size(); i++) {
                for (NameEntry entry = buckets.get(i); entry != null; entry = entry.next()) {
                    int bucket = bucket(DnsName.hash(entry.name()), grown.size());
                    grown.put(bucket, entry.withNext(grown.get(bucket)));
                }
            }
            buckets = grown;
        }
    }
}
