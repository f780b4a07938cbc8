package io.dunlin.interop.contracts;

import static java.net.InetAddress.ofLiteral;
import static java.util.stream.Collectors.joining;

import io.dunlin.interop.contracts.Arguments.Argument;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousChannelGroup;
import java.nio.channels.Channel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.Pipe;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Calls every public method of a {@link Subject} in each of its states with each list of {@link Arguments}, always on
 * a new object. An outcome consists of the result or the class of the exception, the state of the buffers that were
 * passed, and whether the object is open and bound afterwards.
 */
final class Calls {
    static final String SEPARATOR = " -> ";

    private Calls() {}

    /**
     * Records the JVM's default implementation.
     *
     * @param arguments the file to write, and the local address, where {@code own} stands for the agent's overlay address
     */
    public static void main(String[] arguments) throws Exception {
        var subjects = new ArrayList<>(Subjects.sockets());
        subjects.add(Subjects.datagramSocket());
        subjects.addAll(Subjects.channels());
        InetAddress address = arguments[1].equals("own") ? InetAddress.getLocalHost() : ofLiteral(arguments[1]);
        Files.write(
                Path.of(arguments[0]),
                record(subjects, Network.ofJvm(address)).entrySet().stream()
                        .map(call -> call.getKey() + SEPARATOR + call.getValue())
                        .toList());
    }

    /** Returns the outcome of each call, by a description such as {@code Socket [closed] bind(null)}. */
    static Map<String, String> record(List<Subject<?>> subjects, Network network) throws Exception {
        var outcomes = new TreeMap<String, String>();
        for (Subject<?> subject : subjects) {
            for (Method method : subject.type().getMethods()) {
                if (Modifier.isStatic(method.getModifiers())
                        || method.isBridge()
                        || method.getDeclaringClass() == Object.class) {
                    continue;
                }
                for (List<Argument> arguments : Arguments.of(method, network)) {
                    for (String state : subject.states().keySet()) {
                        String call = subject.name() + " [" + state + "] " + describe(method, arguments);
                        try (var fixture = new Fixture(network, subject.isDatagram())) {
                            outcomes.put(call, call(subject.create(state, fixture), method, arguments, fixture));
                        } catch (Exception e) {
                            throw new IllegalStateException("cannot call " + call, e);
                        }
                    }
                }
            }
        }
        return outcomes;
    }

    /** Names the type of each argument whose name would fit several overloads. */
    private static String describe(Method method, List<Argument> arguments) {
        var names = new ArrayList<String>();
        for (int i = 0; i < arguments.size(); i++) {
            Class<?> type = method.getParameterTypes()[i];
            boolean isPlain = type.isPrimitive() || type == Object.class || type == SocketOption.class;
            names.add((isPlain ? "" : type.getSimpleName() + " ")
                    + arguments.get(i).name());
        }
        return method.getName() + "(" + String.join(", ", names) + ")";
    }

    private static String call(Object target, Method method, List<Argument> arguments, Fixture fixture)
            throws Exception {
        var values = new @Nullable Object[arguments.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = arguments.get(i).source().create(fixture).orElse(null);
        }
        String outcome;
        try {
            Object result = method.invoke(target, values);
            if (values.length > 0 && values[values.length - 1] instanceof Arguments.Handler<?> handler) {
                result = handler.outcome;
            }
            if (result instanceof Future<?> future) {
                result = future.get(1, TimeUnit.MINUTES);
            }
            outcome = target.equals(result) ? "this" : describe(result, describe(method, arguments), fixture);
        } catch (InvocationTargetException e) {
            outcome = "throws " + className(e);
        } catch (ExecutionException e) {
            outcome = "fails with " + className(e);
        }
        return outcome + Arrays.stream(values).map(Calls::contents).collect(joining()) + state(target);
    }

    private static String className(Exception wrapper) {
        Throwable cause = wrapper.getCause();
        return cause == null ? "nothing" : cause.getClass().getSimpleName();
    }

    private static String describe(@Nullable Object result, String call, Fixture fixture) throws IOException {
        return switch (result) {
            case null -> "null";
            case Boolean _, Number _ -> value(result, call);
            case byte[] bytes -> bytes.length + " bytes";
            case InetAddress address -> address(address, fixture);
            case InetSocketAddress address ->
                address(address.getAddress(), fixture) + (address.getPort() == 0 ? "" : " and a port");
            case NetworkInterface device -> device.getName();
            case Set<?> set ->
                set.stream()
                        .map(member -> member instanceof SocketOption<?> option ? option.name() : "a key")
                        .sorted()
                        .toList()
                        .toString();
            case InputStream _, OutputStream _ -> "a stream";
            case Closeable resource -> "an object" + state(fixture.own(resource));
            case AsynchronousChannelGroup group -> {
                fixture.own(group::shutdownNow);
                yield "a group";
            }
            case Pipe pipe -> "a pipe" + state(fixture.own(pipe.source())) + state(fixture.own(pipe.sink()));
            default -> "an object";
        };
    }

    private static String value(Object result, String call) {
        boolean isPositive = result instanceof Integer number && number > 0;
        if (isPositive && call.contains("Port")) {
            return "a port";
        } else if (isPositive && call.matches(".*(BufferSize|BUF|TCP_KEEP).*")) {
            return "positive"; // The kernel's defaults depend on its configuration.
        } else if (result instanceof Boolean && call.contains("TCP_QUICKACK")) {
            return "a flag"; // The kernel changes this flag by itself.
        }
        return result.toString();
    }

    private static String address(InetAddress address, Fixture fixture) {
        if (address.isAnyLocalAddress()) {
            return "the wildcard address";
        }
        return address.equals(fixture.network.address()) || address.isLoopbackAddress()
                ? "a local address"
                : address.getHostAddress();
    }

    private static String contents(@Nullable Object argument) {
        if (argument instanceof ByteBuffer buffer) {
            return ", position " + buffer.position();
        } else if (argument instanceof ByteBuffer[] buffers) {
            return Arrays.stream(buffers).map(Calls::contents).collect(joining());
        }
        return argument instanceof DatagramPacket packet ? ", length " + packet.getLength() : "";
    }

    private static String state(Object object) throws IOException {
        return switch (object) {
            case Socket socket -> state(!socket.isClosed(), socket.isBound(), socket.isConnected());
            case ServerSocket socket -> state(!socket.isClosed(), socket.isBound(), false);
            case DatagramSocket socket -> state(!socket.isClosed(), socket.isBound(), socket.isConnected());
            case NetworkChannel channel ->
                state(channel.isOpen(), channel.isOpen() && channel.getLocalAddress() != null, false);
            case Channel channel -> state(channel.isOpen(), false, false);
            case Selector selector -> state(selector.isOpen(), false, false);
            default -> "";
        };
    }

    private static String state(boolean isOpen, boolean isBound, boolean isConnected) {
        return (isOpen ? "; open" : "; closed") + (isBound ? ", bound" : "") + (isConnected ? ", connected" : "");
    }
}
