package io.dunlin.engine.proxy;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;

/** The headers that describe one connection, and that a proxy does not forward (RFC 9110, section 7.6.1). */
public final class HopHeaders {
    private static final List<String> NAMES = List.of(
            "Connection",
            "Expect",
            "HTTP2-Settings",
            "Keep-Alive",
            "Proxy-Connection",
            "TE",
            "Trailer",
            "Transfer-Encoding",
            "Upgrade");

    private HopHeaders() {}

    /** Returns a copy of the headers without those of the connection. */
    public static HttpHeaders without(HttpHeaders headers) {
        HttpHeaders copy = new DefaultHttpHeaders().add(headers);
        NAMES.forEach(copy::remove);
        return copy;
    }
}
