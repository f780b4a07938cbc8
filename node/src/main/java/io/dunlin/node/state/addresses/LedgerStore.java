package io.dunlin.node.state.addresses;

import java.io.IOException;
import java.util.Optional;

/** Stores a node's {@link AddressLedger} across restarts. */
interface LedgerStore {
    /** A store that persists nothing. */
    LedgerStore NONE = new LedgerStore() {
        @Override
        public Optional<byte[]> read() {
            return Optional.empty();
        }

        @Override
        public void write(byte[] content) {}
    };

    /**
     * Returns the most recently written content, or empty if nothing has been written.
     *
     * @throws IOException if the stored content is unusable
     */
    Optional<byte[]> read() throws IOException;

    /** Replaces the content. When this method returns, the new content survives a power failure. */
    void write(byte[] content) throws IOException;
}
