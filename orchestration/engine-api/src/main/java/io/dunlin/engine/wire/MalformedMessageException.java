package io.dunlin.engine.wire;

import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.io.IOException;

/** The peer violated HTTP or exceeded a limit. The decoder's exception is not kept, since it may quote a password. */
public final class MalformedMessageException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int status;

    MalformedMessageException(Throwable failure) {
        super(
                switch (failure) {
                    case TooLongHttpLineException _ ->
                        "the HTTP line is too long: expected at most " + Decoder.MAX_LINE_BYTES + " bytes";
                    case TooLongHttpHeaderException _ ->
                        "the HTTP headers are too large: expected at most " + Decoder.MAX_HEADERS + " headers and "
                                + Decoder.MAX_HEAD_BYTES + " bytes";
                    default -> "malformed message: expected HTTP/1.1";
                });
        this.status = switch (failure) {
            case TooLongHttpLineException _ -> 414;
            case TooLongHttpHeaderException _ -> 431;
            default -> 400;
        };
    }

    /** Returns the status with which a server answers such a request. */
    public int status() {
        return status;
    }
}
