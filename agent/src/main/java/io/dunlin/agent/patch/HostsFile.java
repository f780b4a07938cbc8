package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.Hook;
import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.Patch;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.spi.InetAddressResolver;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code jdk.net.hosts.file}: the JDK's system resolver passes the application's calls to the JDK's resolver for files.
 * The node keeps the system resolver, with which it has found its seeds.
 */
final class HostsFile implements LateProperties {
    static final String PROPERTY = "jdk.net.hosts.file";

    private final Constructor<?> newResolver;
    private volatile @Nullable Object resolver;

    HostsFile(JavaBase javaBase) {
        Class<?> type = javaBase.type("java.net.InetAddress$HostsFileResolver");
        newResolver = javaBase.constructor(type, String.class);
        Map<Patch, Hook> hooks = new HashMap<>();
        for (Method declared : InetAddressResolver.class.getMethods()) {
            Method lookup = javaBase.method(type, declared.getName(), declared.getParameterTypes());
            String descriptor = MethodType.methodType(lookup.getReturnType(), lookup.getParameterTypes())
                    .toMethodDescriptorString();
            hooks.put(
                    Patch.before("java.net.InetAddress$PlatformResolver." + lookup.getName() + descriptor),
                    values -> resolver == null || Caller.isNode()
                            ? null
                            : LateProperties.invoke(lookup, resolver, Arrays.copyOfRange(values, 1, values.length)));
        }
        javaBase.patch("DunlinHostsFileHooks", hooks);
    }

    @Override
    public boolean apply(String name, String value) throws ReflectiveOperationException {
        resolver = newResolver.newInstance(value);
        return true;
    }
}
