package io.dunlin.lb.dns;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An immutable array that is stored in pages. An {@link Edit} copies only the pages that it writes. Changing one of a
 * million elements allocates 21 KB, mostly for the page table, and a read costs one more indirection than in a plain
 * array.
 */
final class PagedArray<T> {
    private static final int PAGE_BITS = 8;

    /** The page size, which is also the minimum array size. All sizes are powers of two. */
    static final int PAGE_SIZE = 1 << PAGE_BITS;

    private static final @Nullable Object[] BLANK = new Object[PAGE_SIZE];

    private final @Nullable Object[][] pages;

    private PagedArray(@Nullable Object[][] pages) {
        this.pages = pages;
    }

    /** Returns an array of nulls. */
    static <T> PagedArray<T> blank(int size) {
        return new PagedArray<>(blankPages(size));
    }

    private static @Nullable Object[][] blankPages(int size) {
        var pages = new Object[size >>> PAGE_BITS][];
        Arrays.fill(pages, BLANK);
        return pages;
    }

    int size() {
        return pages.length << PAGE_BITS;
    }

    @SuppressWarnings("unchecked") // The cast is safe, because only put() stores elements.
    @Nullable
    T get(int index) {
        return (T) pages[index >>> PAGE_BITS][index & PAGE_SIZE - 1];
    }

    Edit<T> edit() {
        return new Edit<>(pages.clone());
    }

    /** A set of changes that produces a new array. Not thread-safe, and invalid after {@link #commit}. */
    static final class Edit<T> {
        private @Nullable Object[][] pages;
        private final boolean[] isOwn;

        private Edit(@Nullable Object[][] pages) {
            this.pages = pages;
            this.isOwn = new boolean[pages.length];
        }

        /** Starts an edit of a new array of nulls. */
        static <T> Edit<T> blank(int size) {
            return new Edit<>(blankPages(size));
        }

        int size() {
            return pages.length << PAGE_BITS;
        }

        @SuppressWarnings("unchecked") // The cast is safe, because only put() stores elements.
        @Nullable
        T get(int index) {
            return (T) pages[index >>> PAGE_BITS][index & PAGE_SIZE - 1];
        }

        void put(int index, @Nullable T element) {
            int page = index >>> PAGE_BITS;
            if (!isOwn[page]) {
                pages[page] = pages[page].clone();
                isOwn[page] = true;
            }
            pages[page][index & PAGE_SIZE - 1] = element;
        }

        /**
         * Finishes the edit and returns the new immutable array. The array takes ownership of the edit's pages, which
         * are never modified again.
         */
        PagedArray<T> commit() {
            var array = new PagedArray<T>(pages);
            pages = new Object[0][];
            return array;
        }
    }
}
