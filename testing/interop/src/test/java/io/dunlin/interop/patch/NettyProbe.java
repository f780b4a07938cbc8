package io.dunlin.interop.patch;

import static io.dunlin.interop.patch.Report.show;

import java.io.File;
import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Loads several copies of Netty into one JVM, and therefore uses them by reflection. The arguments are the class paths
 * of Netty 4.1 and 4.2, and the port of a name server on loopback.
 */
public final class NettyProbe {
    private final String label;
    private final ClassLoader loader;
    private final String prefix;

    private NettyProbe(String label, ClassLoader loader, String prefix) {
        this.label = label;
        this.loader = loader;
        this.prefix = prefix;
    }

    public static void main(String[] arguments) throws Exception {
        var nameServer = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[2]));
        show("own address", () -> InetAddress.getLocalHost().getHostAddress());
        ClassLoader isolated = withoutParent(jars(arguments[0]));
        new NettyProbe("4.1", isolated, "io.netty.").run(nameServer, "incubator.channel.uring.IOUring");
        new NettyProbe("shaded", isolated, "org.apache.hbase.thirdparty.io.netty.").run(nameServer);
        new NettyProbe("4.2", asModules(jars(arguments[1])), "io.netty.").run(nameServer, "channel.uring.IoUring");
    }

    private static Path[] jars(String classPath) {
        return Stream.of(classPath.split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .map(Path::of)
                .toArray(Path[]::new);
    }

    private static ClassLoader withoutParent(Path[] jars) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static ClassLoader asModules(Path[] jars) {
        ModuleFinder finder = ModuleFinder.of(jars);
        Set<String> roots = Set.copyOf(finder.findAll().stream()
                .map(module -> module.descriptor().name())
                .toList());
        Configuration modules = ModuleLayer.boot().configuration().resolve(finder, ModuleFinder.of(), roots);
        return ModuleLayer.boot()
                .defineModulesWithOneLoader(modules, ClassLoader.getPlatformClassLoader())
                .findLoader("io.netty.resolver.dns");
    }

    private void run(InetSocketAddress nameServer, String... moreTransports) throws Exception {
        List<String> transports = new ArrayList<>(List.of("channel.epoll.Epoll", "channel.kqueue.KQueue"));
        transports.addAll(List.of(moreTransports));
        for (String transport : transports) {
            show(
                    label + " " + transport,
                    () -> type(transport).getMethod("isAvailable").invoke(null) + ", "
                            + type(transport).getMethod("unavailabilityCause").invoke(null));
        }

        Object group =
                type("channel.nio.NioEventLoopGroup").getConstructor(int.class).newInstance(1);
        try {
            Object resolver = newResolver(group, nameServer);
            show(label + " resolve", () -> ask(resolver, "resolve", "web"));
            show(label + " resolveAll", () -> ask(resolver, "resolveAll", "web."));
            show(label + " host name", () -> ask(resolver, "resolve", "printer.example"));
        } finally {
            type("util.concurrent.EventExecutorGroup")
                    .getMethod("shutdownGracefully")
                    .invoke(group);
        }
    }

    private Object newResolver(Object group, InetSocketAddress nameServer) throws ReflectiveOperationException {
        Class<?> builderType = type("resolver.dns.DnsNameResolverBuilder");
        Object loop = type("channel.EventLoopGroup").getMethod("next").invoke(group);
        Object builder = builderType.getConstructor(type("channel.EventLoop")).newInstance(loop);
        Object servers = type("resolver.dns.SingletonDnsServerAddressStreamProvider")
                .getConstructor(InetSocketAddress.class)
                .newInstance(nameServer);
        builderType
                .getMethod("nameServerProvider", type("resolver.dns.DnsServerAddressStreamProvider"))
                .invoke(builder, servers);
        builderType
                .getMethod("channelType", Class.class)
                .invoke(builder, type("channel.socket.nio.NioDatagramChannel"));
        builderType.getMethod("searchDomains", Iterable.class).invoke(builder, List.of());
        builderType.getMethod("queryTimeoutMillis", long.class).invoke(builder, 60_000);
        return builderType.getMethod("build").invoke(builder);
    }

    private Object ask(Object resolver, String method, String name) throws Exception {
        try {
            return ((Future<?>) type("resolver.NameResolver")
                            .getMethod(method, String.class)
                            .invoke(resolver, name))
                    .get();
        } catch (ExecutionException e) {
            return String.valueOf(e.getCause());
        }
    }

    private Class<?> type(String name) throws ClassNotFoundException {
        return loader.loadClass(prefix + name);
    }
}
