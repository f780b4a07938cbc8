package io.dunlin.daemon.forward;

import io.dunlin.gossip.transport.HostPort;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A SOCKS 5 proxy (RFC 1928) into the overlay network. It supports only the CONNECT command, without authentication.
 */
public record SocksProxy(SocketFactory overlay) implements Dialer {
    private static final byte VERSION = 5;
    private static final int CONNECT = 1;
    private static final int IPV4 = 1;
    private static final int NAME = 3;
    private static final int IPV6 = 4;
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    private static final byte NO_AUTHENTICATION = 0;
    private static final byte NO_METHOD = (byte) 0xff;

    // Reply codes (RFC 1928 section 6)
    private static final byte SUCCEEDED = 0;
    private static final byte FAILED = 1;
    private static final byte NO_ROUTE = 3;
    private static final byte UNKNOWN_HOST = 4;
    private static final byte REFUSED = 5;
    private static final byte COMMAND_NOT_SUPPORTED = 7;
    private static final byte ADDRESS_TYPE_NOT_SUPPORTED = 8;

    @Override
    public Socket dial(SocketChannel client) throws IOException {
        var in = new DataInputStream(Channels.newInputStream(client));
        OutputStream out = Channels.newOutputStream(client);
        HostPort target;
        client.setOption(StandardSocketOptions.SO_LINGER, -1); // A RST could overtake a reply that refuses the request.
        try {
            negotiate(in, out);
            target = target(in, out);
        } catch (EOFException e) {
            throw new IOException("a SOCKS client disconnected before completing its request", e);
        }
        try {
            Socket workload = Dialer.to(target, overlay).dial(client);
            try {
                client.setOption(StandardSocketOptions.SO_LINGER, 0);
                reply(out, SUCCEEDED);
            } catch (IOException e) {
                workload.close();
                throw e;
            }
            return workload;
        } catch (IOException e) {
            reply(out, reason(e.getCause()));
            throw e;
        }
    }

    private static void negotiate(DataInputStream in, OutputStream out) throws IOException {
        if (in.readByte() != VERSION) {
            throw new IOException(
                    "a client did not use SOCKS 5: configure it for \"socks5h\", which also resolves names through the proxy");
        }
        var methods = new byte[in.readUnsignedByte()];
        in.readFully(methods);
        boolean isOpen = new String(methods, StandardCharsets.ISO_8859_1).indexOf(NO_AUTHENTICATION) >= 0;
        out.write(new byte[] {VERSION, isOpen ? NO_AUTHENTICATION : NO_METHOD});
        if (!isOpen) {
            throw new IOException(
                    "a SOCKS client requires authentication, which is not supported: omit the user name and password");
        }
    }

    /**
     * Reads the client's request and returns its destination. The request is read in full, because closing a socket
     * with unread data resets the connection and discards the reply.
     */
    private static HostPort target(DataInputStream in, OutputStream out) throws IOException {
        in.readByte(); // protocol version
        int command = in.readUnsignedByte();
        in.readByte(); // reserved
        int kind = in.readUnsignedByte();
        var host = new byte
                [switch (kind) {
                    case IPV4 -> IPV4_BYTES;
                    case IPV6 -> IPV6_BYTES;
                    case NAME -> in.readUnsignedByte();
                    default -> throw reject(out, ADDRESS_TYPE_NOT_SUPPORTED, "unsupported address type " + kind);
                }];
        in.readFully(host);
        int port = in.readUnsignedShort();
        if (command != CONNECT) {
            throw reject(out, COMMAND_NOT_SUPPORTED, "unsupported command " + command + ": only CONNECT is supported");
        }
        try {
            return new HostPort(
                    kind == NAME
                            ? new String(host, StandardCharsets.US_ASCII)
                            : InetAddress.getByAddress(host).getHostAddress(),
                    port);
        } catch (IllegalArgumentException e) {
            throw reject(out, UNKNOWN_HOST, String.valueOf(e.getMessage()));
        }
    }

    private static IOException reject(OutputStream out, byte reply, String what) throws IOException {
        reply(out, reply);
        return new IOException("rejected a SOCKS request: " + what);
    }

    private static byte reason(@Nullable Throwable failure) {
        return switch (failure) {
            case UnknownHostException _ -> UNKNOWN_HOST;
            case NoRouteToHostException _ -> NO_ROUTE;
            case ConnectException _ -> REFUSED;
            case null, default -> FAILED;
        };
    }

    /** Sends a reply. The bound address is always reported as 0.0.0.0:0. */
    private static void reply(OutputStream out, byte result) throws IOException {
        out.write(new byte[] {VERSION, result, 0, IPV4, 0, 0, 0, 0, 0, 0});
    }
}
