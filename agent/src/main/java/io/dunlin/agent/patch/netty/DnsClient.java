package io.dunlin.agent.patch.netty;

import io.dunlin.agent.patch.bytecode.ClassFiles;
import io.dunlin.agent.patch.bytecode.ClassPatch;
import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.Patch;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.MethodTypeDesc;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes Netty's {@code DnsNameResolver} answer for overlay names as if they were in the hosts file.
 *
 * <p>The resolver itself is patched, not its default source of hosts file entries, because Vert.x and others supply
 * their own. An overlay name without addresses fails before it can be sent to the host's name server.
 */
final class DnsClient {
    /** The patched methods, in the order of {@link #hooks}. Each takes the host name as its first parameter. */
    private static final List<String> METHODS =
            List.of("doResolve", "doResolveAll", "resolveHostsFileEntry", "resolveHostsFileEntries");

    private final Function<String, Optional<List<InetAddress>>> names;
    private final BiFunction<String, String, UnknownHostException> unknownHost;

    DnsClient(
            Function<String, Optional<List<InetAddress>>> names,
            BiFunction<String, String, UnknownHostException> unknownHost) {
        this.names = names;
        this.unknownHost = unknownHost;
    }

    /** Returns whether the class, named in the JVM's internal form, is the resolver. */
    static boolean matches(String name) {
        return name.endsWith("/resolver/dns/DnsNameResolver");
    }

    /**
     * Returns the patched class file.
     *
     * @throws IllegalArgumentException if the class lacks a method
     */
    static byte[] patch(byte[] classFile, String hookClass) {
        ClassModel type = ClassFiles.parse(classFile);
        List<Patch> patches = new ArrayList<>();
        for (String name : METHODS) {
            Optional<MethodTypeDesc> overload = longestOverload(type, name);
            if (overload.isPresent()) {
                patches.add(Patch.before(
                        ClassFiles.nameOf(type) + "." + name + overload.get().descriptorString()));
            } else if (!name.equals(METHODS.getLast())) { // Early releases of Netty 4.1 lack the last method.
                throw new IllegalArgumentException("method " + name + " is missing");
            }
        }
        return ClassPatch.apply(classFile, patches, hookClass);
    }

    /** Returns the type of the overload that the others call, which depends on how Netty was shaded. */
    private static Optional<MethodTypeDesc> longestOverload(ClassModel type, String name) {
        return type.methods().stream()
                .filter(method -> method.methodName().equalsString(name)
                        && method.methodType().stringValue().startsWith("(Ljava/lang/String;"))
                .map(MethodModel::methodTypeSymbol)
                .max(Comparator.comparingInt(MethodTypeDesc::parameterCount));
    }

    List<Hook> hooks() {
        return List.of(this::rejectEmpty, this::rejectEmpty, this::first, this::all);
    }

    /** Netty fails the caller's promise with the exception. */
    private @Nullable Object rejectEmpty(Object[] values) throws UnknownHostException {
        List<InetAddress> addresses = all(values);
        if (addresses != null && addresses.isEmpty()) {
            throw unknownHost.apply(
                    String.valueOf(values[1]),
                    "the name has no address of type " + addressTypes(values[0]) + " on the overlay network");
        }
        return null;
    }

    private @Nullable InetAddress first(Object[] values) {
        List<InetAddress> addresses = all(values);
        return addresses == null || addresses.isEmpty() ? null : addresses.getFirst();
    }

    /** Returns the addresses that the resolver is configured for, or null if this is not an overlay name. */
    private @Nullable List<InetAddress> all(Object[] values) {
        Optional<List<InetAddress>> found = values[1] instanceof String name ? names.apply(name) : Optional.empty();
        if (found.isEmpty()) {
            return null;
        }
        String types = addressTypes(values[0]);
        List<InetAddress> preferred = new ArrayList<>();
        List<InetAddress> others = new ArrayList<>();
        for (InetAddress address : found.get()) {
            (types.startsWith("IPV4") == address instanceof Inet4Address ? preferred : others).add(address);
        }
        if (types.endsWith("_PREFERRED")) {
            preferred.addAll(others);
        }
        return preferred;
    }

    /** Returns the name of the resolver's {@code ResolvedAddressTypes}, such as {@code IPV4_PREFERRED}. */
    private static String addressTypes(Object resolver) {
        try {
            return ((Enum<?>) resolver.getClass()
                            .getMethod("resolvedAddressTypes")
                            .invoke(resolver))
                    .name();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read the address types of " + resolver.getClass(), e);
        }
    }
}
