package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.util.List;
import java.util.Map;

/**
 * Sends the node's own name lookups straight to the JDK's built-in resolver.
 *
 * <p>The first lookup in a JVM fixes two things for good: the resolver provider, which is searched for with the calling
 * thread's context class loader, and the cache's lifetimes, which many programs set at the start of {@code main}. The
 * node may look up its seeds before that, so it must use neither the provider nor the cache.
 */
final class HostLookupPatches implements PatchGroup {
    private static final String TYPE = "java.net.InetAddress.";

    private static final Patch CACHE = Patch.before(
                    "static " + TYPE + "getAllByName0(Ljava/lang/String;Z)[Ljava/net/InetAddress;")
            .using(TYPE + "cache")
            .calledBy(TYPE + "getAllByName", TYPE + "getLocalHost");
    private static final Patch RESOLVER = Patch.before(
                    "static " + TYPE + "resolver()Ljava/net/spi/InetAddressResolver;")
            .using(TYPE + "loadResolver")
            .calledBy(TYPE + "getAddressesFromNameService", TYPE + "getHostFromNameService");

    private Map<Patch, Hook> hooks = Map.of();

    @Override
    public List<Patch> prepare(JavaBase javaBase) {
        Method uncached = javaBase.method(InetAddress.class, "getAddressesFromNameService", String.class);
        Field builtIn = javaBase.field(InetAddress.class, "BUILTIN_RESOLVER", InetAddressResolver.class);
        hooks = Map.of(
                CACHE, values -> Caller.isAgent() ? lookUp(uncached, values[0]) : null,
                RESOLVER, values -> Caller.isAgent() ? read(builtIn) : null);
        return List.of(CACHE, RESOLVER);
    }

    @Override
    public Map<Patch, Hook> earlyHooks() {
        return hooks;
    }

    @Override
    public Map<Patch, Hook> hooks(Overlay overlay) {
        return Map.of();
    }

    private static Object lookUp(Method uncached, Object name) throws UnknownHostException {
        try {
            return uncached.invoke(null, name);
        } catch (InvocationTargetException | IllegalAccessException e) {
            if (e.getCause() instanceof UnknownHostException unknown) {
                throw unknown;
            }
            throw new IllegalStateException("cannot look up " + name, e);
        }
    }

    private static Object read(Field builtIn) {
        try {
            return builtIn.get(null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + builtIn, e);
        }
    }
}
