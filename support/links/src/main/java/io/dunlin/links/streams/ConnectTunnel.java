package io.dunlin.links.streams;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Asks an HTTP proxy for a tunnel (RFC 9110, section 9.3.6). */
public final class ConnectTunnel {
    private static final int MAX_RESPONSE_BYTES = 16 << 10;
    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] +([0-9]{3})\\b");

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
        Matcher statusLine = STATUS_LINE.matcher(readHead(proxy));
        if (!statusLine.lookingAt()) {
            throw new IOException("the proxy's response is not HTTP: check the proxy's address");
        }
        int status = Integer.parseInt(statusLine.group(1));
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

    /** Reads up to the empty line, one byte at a time, because whatever follows belongs to the tunnel. */
    private static String readHead(ByteStream proxy) throws IOException {
        var head = new StringBuilder();
        for (int i = 0; i < MAX_RESPONSE_BYTES; i++) {
            char next = (char) proxy.readByte();
            if (next == '\n' && !head.isEmpty() && head.charAt(head.length() - 1) == '\n') {
                return head.toString();
            }
            if (next != '\r') {
                head.append(next);
            }
        }
        throw new IOException("the proxy's response has more than " + MAX_RESPONSE_BYTES + " bytes of headers");
    }
}
