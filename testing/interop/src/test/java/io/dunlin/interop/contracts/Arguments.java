package io.dunlin.interop.contracts;

import static java.net.InetAddress.ofLiteral;

import io.dunlin.interop.contracts.Subject.Source;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.CompletionHandler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * Chooses valid, null and illegal arguments by the type of each parameter. The first choice is always valid. Traffic is
 * addressed only to the fixture's peer or to port 0, and no name needs a DNS server.
 */
final class Arguments {
    /** A name that every resolver rejects without a query. */
    private static final String UNKNOWN_HOST = "[unknown";

    /** An address that no host has (RFC 5737). */
    private static final InetAddress FOREIGN = ofLiteral("192.0.2.1");

    /** Too large for a port or an offset, and long enough for a timeout in milliseconds. */
    private static final int LARGE = 65_536;

    private static final Argument NULL = new Argument("null", f -> Optional.empty());

    /** A named way to create an argument. An empty result stands for null. */
    record Argument(String name, Source<Optional<Object>> source) {}

    /** A completion handler whose outcome can be awaited. */
    static final class Handler<V extends @Nullable Object> implements CompletionHandler<V, @Nullable Object> {
        final CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();

        @Override
        public void completed(V result, @Nullable Object attachment) {
            outcome.complete(result);
        }

        @Override
        public void failed(Throwable failure, @Nullable Object attachment) {
            outcome.completeExceptionally(failure);
        }
    }

    private record UnknownOption(String name, Class<Integer> type) implements SocketOption<Integer> {}

    private Arguments() {}

    /**
     * Returns the argument lists for a method: all combinations for up to two parameters, and otherwise those in which at
     * most one argument is not the first choice.
     */
    static List<List<Argument>> of(Method method, Network network) {
        List<List<Argument>> lists = List.of(List.of());
        for (int i = 0; i < method.getParameterCount(); i++) {
            List<Argument> choices = choices(method, i, network);
            var longer = new ArrayList<List<Argument>>();
            for (int j = 0; j < lists.size(); j++) {
                boolean isVaried = j == 0 || method.getParameterCount() <= 2;
                for (Argument choice : isVaried ? choices : choices.subList(0, 1)) {
                    longer.add(Stream.concat(lists.get(j).stream(), Stream.of(choice))
                            .toList());
                }
            }
            lists = longer;
        }
        return lists;
    }

    private static List<Argument> choices(Method method, int index, Network network) {
        Class<?> type = method.getParameterTypes()[index];
        Class<?> previous = index == 0 ? void.class : method.getParameterTypes()[index - 1];
        return switch (type.getSimpleName()) {
            case "boolean" -> constants(true, false);
            case "byte" -> constants((byte) 1, (byte) -1);
            case "int" -> integers(method, index, previous);
            case "long" -> constants(method.getName().equals("awaitTermination") ? 1L : LARGE, 0L, -1L);
            case "Object" -> previous == SocketOption.class ? optionValues() : List.of(NULL);
            case "SocketOption" -> options();
            case "SocketAddress" -> socketAddresses(method.getName());
            case "InetAddress" -> addresses(method.getName(), index);
            case "String" -> hostNames(network);
            case "NetworkInterface" -> orNull(named("loopback", f -> Fixture.loopbackInterface()));
            case "byte[]" -> orNull(named("bytes", f -> new byte[4]), named("empty", f -> new byte[0]));
            case "ByteBuffer" ->
                orNull(
                        named("buffer", f -> ByteBuffer.allocate(4)),
                        named("direct", f -> ByteBuffer.allocateDirect(4)),
                        named("empty", f -> ByteBuffer.allocate(0)),
                        named("read-only", f -> ByteBuffer.allocate(4).asReadOnlyBuffer()));
            case "ByteBuffer[]" ->
                orNull(
                        named("buffers", f -> new ByteBuffer[] {ByteBuffer.allocate(2), ByteBuffer.allocate(2)}),
                        named("none", f -> new ByteBuffer[0]),
                        named("empty", f -> new ByteBuffer[] {ByteBuffer.allocate(0), ByteBuffer.allocate(0)}),
                        named("nulls", f -> new ByteBuffer[2]),
                        named("read-only", f -> new ByteBuffer[] {
                            ByteBuffer.allocate(2), ByteBuffer.allocate(2).asReadOnlyBuffer()
                        }));
            case "DatagramPacket" ->
                orNull(
                        named("to peer", f -> new DatagramPacket(new byte[4], 4, f.peer())),
                        named("to port 0", f -> new DatagramPacket(new byte[4], 4, f.anyPort())),
                        named("unaddressed", f -> new DatagramPacket(new byte[4], 4)),
                        named("oversized", f -> new DatagramPacket(new byte[LARGE], LARGE, f.peer())));
            case "OutputStream" -> orNull(named("stream", f -> new ByteArrayOutputStream()));
            case "Selector" ->
                orNull(named("selector", Fixture::selector), named("closed", f -> {
                    var selector = f.selector();
                    selector.close();
                    return selector;
                }));
            case "Consumer" -> orNull(named("action", f -> (Consumer<Object>) key -> {}));
            case "CompletionHandler" -> orNull(named("handler", f -> new Handler<>()));
            case "TimeUnit" -> orNull(named("ms", f -> TimeUnit.MILLISECONDS));
            case "ProtocolFamily" ->
                orNull(
                        named("INET", f -> StandardProtocolFamily.INET),
                        named("UNIX", f -> StandardProtocolFamily.UNIX),
                        named("unknown", f -> (ProtocolFamily) () -> "unknown"));
            case "ThreadFactory" -> orNull(named("threads", f -> Executors.defaultThreadFactory()));
            case "ExecutorService" ->
                orNull(named("executor", f -> {
                    ExecutorService executor = Executors.newCachedThreadPool();
                    f.own(executor::shutdown);
                    return executor;
                }));
            case "AsynchronousChannelGroup" ->
                orNull(
                        named("group", f -> Subjects.group().create("new", f)),
                        named("shut down", f -> Subjects.group().create("shut down", f)),
                        named("terminated", f -> Subjects.group().create("terminated", f)));
            default -> throw new IllegalArgumentException("no arguments of " + type + " for " + method + ": add some");
        };
    }

    private static List<Argument> integers(Method method, int index, Class<?> previous) {
        boolean isPort = previous == InetAddress.class
                || previous == String.class
                || (index == 0 && method.getName().equals("createServerSocket"));
        if (isPort) {
            Argument peer = named("peer's port", f -> f.peer().getPort());
            boolean isLocal = index != 1;
            return List.of(isLocal ? constant(0) : peer, isLocal ? peer : constant(0), constant(-1), constant(LARGE));
        }
        if (method.getReturnType() == AsynchronousChannelGroup.class) {
            return constants(1, 0, -1); // This is a number of threads.
        }
        return method.getName().equals("connect") ? constants(LARGE, 0, -1) : constants(1, 0, -1, LARGE);
    }

    private static List<Argument> socketAddresses(String method) {
        var choices = new ArrayList<Argument>();
        if (method.endsWith("Group")) {
            choices.add(named("group", f -> new InetSocketAddress(Fixture.GROUP, 0)));
        } else if (method.equals("bind")) {
            choices.add(named("wildcard", f -> new InetSocketAddress(0)));
            choices.add(named("foreign", f -> new InetSocketAddress(FOREIGN, 0)));
        }
        choices.addAll(orNull(
                named("peer", Fixture::peer),
                named("port 0", Fixture::anyPort),
                named("unresolved", f -> InetSocketAddress.createUnresolved(UNKNOWN_HOST, 0)),
                named("UNIX", f -> UnixDomainSocketAddress.of(""))));
        return choices;
    }

    private static List<Argument> addresses(String method, int index) {
        Argument own = named("own", f -> f.network.address());
        Argument group = named("group", f -> Fixture.GROUP);
        if (index == 0 && (method.equals("connect") || method.equals("createSocket"))) {
            return orNull(own);
        }
        if (index == 0 && (method.equals("join") || method.endsWith("Group"))) {
            return orNull(group, own);
        }
        if (method.equals("setInterface")) {
            return orNull(named("loopback", f -> InetAddress.getLoopbackAddress()), named("foreign", f -> FOREIGN));
        }
        return method.startsWith("create")
                ? orNull(own, named("foreign", f -> FOREIGN))
                : orNull(
                        own, group, named("wildcard", f -> ofLiteral("0.0.0.0")), named("IPv6", f -> ofLiteral("::1")));
    }

    /** A null or empty host name stands for loopback, so it is used only if the peer is there. */
    private static List<Argument> hostNames(Network network) {
        Argument own = named("own", f -> f.network.address().getHostAddress());
        Argument unknown = named("unknown", f -> UNKNOWN_HOST);
        return network.address().isLoopbackAddress()
                ? orNull(own, unknown, named("empty", f -> ""))
                : List.of(own, unknown);
    }

    private static List<Argument> options() {
        Stream<Argument> known = Stream.of(StandardSocketOptions.class, ExtendedSocketOptions.class)
                .flatMap(holder -> Arrays.stream(holder.getFields()))
                .filter(field -> Modifier.isStatic(field.getModifiers()))
                .map((Field field) -> named(field.getName(), f -> field.get(null)));
        return Stream.concat(known, orNull(named("unknown", f -> new UnknownOption("unknown", Integer.class))).stream())
                .toList();
    }

    private static List<Argument> optionValues() {
        return orNull(constant(true), constant(1), constant(0), constant(-1), constant(LARGE), constant("text"));
    }

    private static Argument named(String name, Source<Object> source) {
        return new Argument(name, fixture -> Optional.of(source.create(fixture)));
    }

    private static Argument constant(Object value) {
        return named(value.toString(), f -> value);
    }

    private static List<Argument> constants(Object... values) {
        return Arrays.stream(values).map(Arguments::constant).toList();
    }

    private static List<Argument> orNull(Argument... choices) {
        return Stream.concat(Arrays.stream(choices), Stream.of(NULL)).toList();
    }
}
