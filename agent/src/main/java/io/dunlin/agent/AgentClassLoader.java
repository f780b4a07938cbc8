package io.dunlin.agent;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.instrument.Instrumentation;
import java.lang.module.Configuration;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.lang.reflect.InvocationTargetException;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Loads the node and its libraries in isolation from the application.
 *
 * <p>The JVM appends the agent's jar to the application's class path. The jar therefore stores each file {@code NAME} as
 * {@code META-INF/dunlin-agent/NAME.data}, where neither a class loader nor a class path scanner finds it. The parent is
 * the platform class loader, so the application's own versions of the same libraries are not visible either.
 *
 * <p>The classes form one named module. The JVM grants native access either to a named module or to all unnamed modules
 * at once, and the latter would include the application.
 */
public final class AgentClassLoader extends ClassLoader {
    private static final String MODULE = "io.dunlin.agent";
    private static final String PREFIX = "META-INF/dunlin-agent/";
    private static final String SUFFIX = ".data";

    /** The names of the packages, separated by spaces. Finding them among the entries would slow down the start. */
    private static final String PACKAGES = "META-INF/dunlin-agent/packages";

    static {
        registerAsParallelCapable();
    }

    /** Confined to the main thread, on which the JVM runs its agents. */
    private static @Nullable AgentClassLoader instance;

    private final ZipFile jar;
    private final URL location;
    private final Set<String> packages;

    private AgentClassLoader(URL location) throws IOException, URISyntaxException {
        super("dunlin", getPlatformClassLoader());
        this.location = location;
        this.jar = new ZipFile(new File(location.toURI()));
        try (InputStream in = jar.getInputStream(Objects.requireNonNull(jar.getEntry(PACKAGES), PACKAGES))) {
            this.packages = Set.of(new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .strip()
                    .split(" "));
        }
    }

    /** Loads the agent, runs its launcher, and connects {@link AgentCaller} to the node. */
    @SuppressWarnings("unchecked") // the launcher's declared return type
    public static void launch(String options, Instrumentation instrumentation, boolean isFromExec) throws Throwable {
        AgentClassLoader loader = instance();
        try {
            Object callers = loader.loadClass("io.dunlin.agent.launch.Launcher")
                    .getMethod("launch", String.class, Instrumentation.class, Path.class, boolean.class)
                    .invoke(null, options, instrumentation, loader.directory(), isFromExec);
            AgentCaller.install(
                    (BiFunction<InetSocketAddress, InetSocketAddress, Optional<Map<String, Object>>>) callers);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /** Returns the JVM's options. The agent's module reads them, so that the application gains no access to the JDK. */
    public static String[] jvmArguments(Instrumentation instrumentation) throws Exception {
        return (String[]) instance()
                .loadClass("io.dunlin.agent.launch.JvmArguments")
                .getMethod("read", Instrumentation.class)
                .invoke(null, instrumentation);
    }

    /** Runs a command of {@code java -jar}, and returns its exit status. */
    public static int run(List<String> arguments) throws Throwable {
        AgentClassLoader loader = instance();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return (int) loader.loadClass("io.dunlin.agent.launch.DiagnosticCommand")
                    .getMethod("run", List.class, Path.class)
                    .invoke(null, arguments, loader.directory());
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    private Path directory() {
        return Path.of(jar.getName()).toAbsolutePath().resolveSibling("");
    }

    private static AgentClassLoader instance() throws IOException, URISyntaxException {
        if (instance == null) {
            instance = create();
        }
        return instance;
    }

    private static AgentClassLoader create() throws IOException, URISyntaxException {
        var loader = new AgentClassLoader(
                AgentClassLoader.class.getProtectionDomain().getCodeSource().getLocation());
        var module = new SingleModule(loader);
        Configuration resolved = ModuleLayer.boot().configuration().resolve(module, ModuleFinder.of(), Set.of(MODULE));
        ModuleLayer.boot().defineModules(resolved, module);
        return loader;
    }

    /** Looks in the jar first if it has the package, because a miss in the parent costs an exception for each class. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!packages.contains(name.substring(0, Math.max(0, name.lastIndexOf('.'))))) {
            return getParent().loadClass(name);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        ZipEntry entry = entry(name.replace('.', '/').concat(".class"));
        if (entry == null) {
            throw new ClassNotFoundException(name);
        }
        try (InputStream in = jar.getInputStream(entry)) {
            byte[] bytes = in.readNBytes((int) entry.getSize());
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    @Override
    protected @Nullable Class<?> findClass(String module, String name) {
        try {
            return findClass(name);
        } catch (ClassNotFoundException _) {
            return null;
        }
    }

    /** Reads the open jar. The inherited method would search the JDK's modules first, and open the jar again. */
    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
        ZipEntry entry = entry(name);
        try {
            return entry == null ? super.getResourceAsStream(name) : jar.getInputStream(entry);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name + " in " + location, e);
        }
    }

    @Override
    protected @Nullable URL findResource(String name) {
        ZipEntry entry = entry(name);
        try {
            return entry == null
                    ? null
                    : URI.create("jar:" + location + "!/" + entry.getName()).toURL();
        } catch (MalformedURLException e) {
            throw new IllegalStateException("no URL for " + name + " in " + location, e);
        }
    }

    @Override
    protected @Nullable URL findResource(String module, String name) {
        return findResource(name);
    }

    @Override
    protected Enumeration<URL> findResources(String name) {
        URL found = findResource(name);
        return Collections.enumeration(found == null ? List.of() : List.of(found));
    }

    private @Nullable ZipEntry entry(String name) {
        return jar.getEntry(PREFIX.concat(name).concat(SUFFIX));
    }

    /** Describes the loader's packages as an automatic module, and maps that module to the loader. */
    private static final class SingleModule extends ModuleReference
            implements ModuleFinder, Function<String, ClassLoader> {
        private final AgentClassLoader loader;

        SingleModule(AgentClassLoader loader) {
            super(
                    ModuleDescriptor.newAutomaticModule(MODULE)
                            .packages(loader.packages)
                            .provides(
                                    "org.slf4j.spi.SLF4JServiceProvider",
                                    List.of("io.dunlin.agent.log.ConsoleProvider"))
                            .build(),
                    null);
            this.loader = loader;
        }

        @Override
        public ModuleReader open() throws IOException {
            throw new IOException("module " + MODULE + " can be read only through its class loader");
        }

        @Override
        public Optional<ModuleReference> find(String name) {
            return name.equals(MODULE) ? Optional.of(this) : Optional.empty();
        }

        @Override
        public Set<ModuleReference> findAll() {
            return Set.of(this);
        }

        @Override
        public ClassLoader apply(String module) {
            return loader;
        }
    }
}
