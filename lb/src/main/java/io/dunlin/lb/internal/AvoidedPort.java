package io.dunlin.lb.internal;

/**
 * A TCP port of a backend that this node avoids, because the backend failed a connection that another one accepted.
 * Immutable.
 */
public final class AvoidedPort {
    private final int port;
    private final boolean isRefused;

    public AvoidedPort(int port, boolean isRefused) {
        this.port = port;
        this.isRefused = isRefused;
    }

    /** Returns the backend's own port, after the service's port mapping. */
    public int port() {
        return port;
    }

    /** Returns true if the backend refused the connection, and false if it did not answer. */
    public boolean isRefused() {
        return isRefused;
    }

    /** Returns, for example, {@code 80/tcp (refused)} or {@code 80/tcp (no answer)}. */
    @Override
    public String toString() {
        return port + (isRefused ? "/tcp (refused)" : "/tcp (no answer)");
    }
}
