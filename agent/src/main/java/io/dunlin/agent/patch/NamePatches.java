package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import io.dunlin.vxlan.errors.SocketError;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes {@link InetAddress} answer for the overlay's names and addresses.
 *
 * <p>The hooks run ahead of the JDK's cache and resolver. Overlay names are therefore never cached, while all other
 * names keep the JDK's cache settings and the application's own resolver provider.
 */
final class NamePatches implements PatchGroup {
    private static final String TYPE = "java.net.InetAddress.";
    private static final String STATIC = "static " + TYPE;
    private static final Patch FORWARD = Patch.before(
                    STATIC + "getAllByName(Ljava/lang/String;)[Ljava/net/InetAddress;")
            .calledBy(TYPE + "getByName");

    private static final Patch REVERSE = Patch.before(
                    STATIC + "getHostFromNameService(Ljava/net/InetAddress;)Ljava/lang/String;")
            .using(TYPE + "resolver")
            .calledBy(TYPE + "getHostName", TYPE + "getCanonicalHostName");

    private static final Patch LOCAL_HOST = Patch.before(STATIC + "getLocalHost()Ljava/net/InetAddress;");
    private static final Patch REACHABLE =
            Patch.before(TYPE + "isReachable(Ljava/net/NetworkInterface;II)Z").calledBy(TYPE + "isReachable");

    private static final int ECHO_PORT = 7;

    private final PropertyPatches properties;

    NamePatches(PropertyPatches properties) {
        this.properties = properties;
    }

    /**
     * Returns a pod's patches. They tell the properties of the application's first lookup, and change no name except those that
     * the label has added.
     */
    static PatchGroup ofPod(PropertyPatches properties) {
        Patch reversed = Patch.after(REVERSE.method());
        return new PatchGroup() {
            @Override
            public List<Patch> prepare(JavaBase javaBase) {
                return List.of(FORWARD, LOCAL_HOST, reversed);
            }

            @Override
            public Map<Patch, Hook> earlyHooks() {
                Hook observe = _ -> {
                    properties.onLookup();
                    return null;
                };
                Hook correct = values -> values[0] instanceof InetAddress address
                                && values[values.length - 1] instanceof String name
                                && ReverseNames.isOfMemberService(name)
                        ? ReverseNames.otherNameOf(address)
                        : null;
                return Map.of(FORWARD, observe, LOCAL_HOST, observe, reversed, correct);
            }

            @Override
            public Map<Patch, Hook> hooks(Overlay overlay) {
                return Map.of();
            }
        };
    }

    @Override
    public List<Patch> prepare(JavaBase javaBase) {
        return List.of(FORWARD, REVERSE, LOCAL_HOST, REACHABLE);
    }

    @Override
    public Map<Patch, Hook> hooks(Overlay overlay) {
        OverlayNames names = new OverlayNames(overlay);
        return Map.of(
                FORWARD, values -> forward(names, (String) values[0]),
                REVERSE,
                        values -> values[0] instanceof InetAddress address && overlay.contains(address)
                                ? names.nameOf(address)
                                : null,
                LOCAL_HOST,
                        values -> {
                            properties.onLookup();
                            return Caller.isAgent() ? null : names.localHost();
                        },
                REACHABLE,
                        values -> isReachable(
                                overlay, (InetAddress) values[0], (NetworkInterface) values[1], (int) values[2], (int)
                                        values[3]));
    }

    private InetAddress @Nullable [] forward(OverlayNames names, @Nullable String name) throws UnknownHostException {
        properties.onLookup();
        if (name == null) {
            return null;
        }
        Optional<List<InetAddress>> found = names.lookup(name);
        return found.isEmpty() || Caller.isAgent() ? null : names.resolved(name, found.get());
    }

    private static @Nullable Boolean isReachable(
            Overlay overlay, InetAddress address, @Nullable NetworkInterface source, int ttl, int timeout)
            throws IOException {
        if (ttl < 0 || timeout < 0) {
            return null; // The JDK rejects these before it sends anything.
        }
        boolean onOverlay = overlay.contains(address);
        if (source != null && InterfacePatches.isOverlay(source) != onOverlay) {
            return false;
        }
        if (!onOverlay) {
            return null;
        }
        return new OverlayNames(overlay).isOwn(address) || answersTcp(overlay, address, timeout);
    }

    /** Probes as the JDK does without the privilege to ping: a host that refuses the connection is reachable too. */
    private static boolean answersTcp(Overlay overlay, InetAddress address, int timeout) throws IOException {
        try (Socket socket = overlay.sockets().socketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(address, ECHO_PORT), Math.max(1, timeout));
            return true;
        } catch (ConnectException e) {
            return SocketError.ECONNREFUSED.isCauseOf(e);
        } catch (SocketTimeoutException | NoRouteToHostException e) {
            return false;
        }
    }
}
