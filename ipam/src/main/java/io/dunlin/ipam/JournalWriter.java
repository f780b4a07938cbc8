package io.dunlin.ipam;

import java.io.IOException;
import java.util.List;

/** Decides whether a change is appended to a {@link Journal}, or replaces it with the whole state. Not thread-safe. */
final class JournalWriter {
    /** Keeps a small state from being rewritten for nearly every change. */
    private static final int MIN_ROOM = 64 * 1024;

    private final Journal journal;
    private final IpamState state;

    /** The bytes that may still be appended. It is 0 if the journal lacks a change, or may end with a part of one. */
    private long room;

    JournalWriter(Journal journal, IpamState state) {
        this.journal = journal;
        this.state = state;
    }

    /** Stores a granted command, which the state has applied. */
    void store(List<Command<?>> effects) throws IOException {
        long before = room;
        room = 0;
        byte[] entry = JournalFormat.encode(effects);
        if (entry.length > before) {
            storeAll();
        } else {
            journal.append(entry);
            room = before - entry.length;
        }
    }

    void storeAll() throws IOException {
        room = 0;
        byte[] start = JournalFormat.start(state);
        journal.replace(start);
        room = Math.max(MIN_ROOM, start.length);
    }

    /** Notes a change that no entry can express. */
    void invalidate() {
        room = 0;
    }

    /** Stores the whole state if the journal may lack a part of it. */
    void catchUp() throws IOException {
        if (room == 0) {
            storeAll();
        }
    }
}
