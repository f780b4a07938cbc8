package io.dunlin.links.protocol;

import java.io.IOException;

/** Signals, at either end, that the server has refused a connection. */
public final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    private final Status status;

    RefusedException(Status status) {
        super(status.description());
        this.status = status;
    }

    public Status status() {
        return status;
    }
}
