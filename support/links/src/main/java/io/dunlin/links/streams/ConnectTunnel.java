package io.dunlin.links.streams;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dunlin.common.http.HttpHead;
import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.net.ProtocolException;
import org.jspecify.annotations.Nullable;

/** Asks an HTTP proxy for a tunnel (RFC 9110, section 9.3.6). */
public final class ConnectTunnel {
    private static final int MAX_RESPONSE_BYTES = 16 << 10;

    private ConnectTunnel() {}

    /**
     * Turns a blocking connection to a proxy into a connection to {@code target}.
     *
     * @param authorization the value of the Proxy-Authorization header, or null to send none
     * @throws IOException if the proxy refuses. The message quotes only the status code, because the rest of a response
     *     might repeat the credentials
     */
    public static void open(ByteStream proxy, HostPort target, @Nullable String authorization) throws IOException {
        String request = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n"
                + (authorization == null ? "" : "Proxy-Authorization: " + authorization + "\r\n") + "\r\n";
        proxy.writeFully(request.getBytes(US_ASCII));
        int status;
        try {
            status = HttpHead.read(proxy::readByte, MAX_RESPONSE_BYTES).status();
        } catch (ProtocolException e) {
            throw new IOException("the proxy's response is not HTTP: check the proxy's address", e);
        }
        if (status / 100 != 2) {
            throw new IOException("the proxy answered with status " + status + advice(status, authorization != null));
        }
    }

    private static String advice(int status, boolean hasCredentials) {
        return switch (status) {
            case 401, 407 ->
                hasCredentials
                        ? ": check the user name and password in the proxy's URL"
                        : ": add credentials to the proxy's URL, as in http://USER:PASSWORD@HOST:PORT";
            case 403 -> ": it may allow only port 443, so use a member that accepts links on that port";
            default -> "";
        };
    }
}
