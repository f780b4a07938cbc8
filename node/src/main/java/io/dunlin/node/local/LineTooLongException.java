package io.dunlin.node.local;

import java.io.IOException;

/** Thrown when a {@link LineChannel} receives a line that exceeds its limit. The rest of the line is still unread. */
public final class LineTooLongException extends IOException {
    private static final long serialVersionUID = 1;

    LineTooLongException(int limit) {
        super("line longer than " + limit + " bytes");
    }
}
