package io.dunlin.compatibility.api;

import static java.util.stream.Collectors.joining;

import io.dunlin.compatibility.ClassPath;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.lang.reflect.Type;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The exported types of some modules, as {@link Fact}s.
 *
 * <p>Facts are text, so that two versions of a class can be compared without sharing a class loader. There are two
 * rules: a promise must hold in every later version, and a new {@link Demand} breaks the programs that it applies to.
 * Classes are loaded but never initialized. The baseline holds this text, so the wording of a
 * fact must not change.
 *
 * @param promises the facts that the modules' own types declare
 * @param offers the promises plus everything that the types inherit, since a method may move to a supertype
 */
record ApiSurface(Set<Fact> promises, Set<Fact> offers, Set<Demand> demands) {
    static final String EXTENSIBLE = "can be extended";
    static final String SEALED = "is sealed, with every case known";
    static final String RECORD = "is a record";
    private static final String CLASS = "is a class";
    static final String ENUM = "is an enum";
    static final String ABSTRACT = "has to be implemented";
    static final String PERMITS = "permits ";

    /**
     * Reads the API of modules.
     *
     * @param modules jars or directories with a module-info
     * @param libraries the dependencies of the modules
     */
    static ApiSurface of(Collection<Path> modules, Collection<Path> libraries) throws IOException {
        var surface = new ApiSurface(new HashSet<>(), new HashSet<>(), new HashSet<>());
        try (var loader = loader(modules, libraries)) {
            Set<ModuleReference> found =
                    ModuleFinder.of(modules.toArray(Path[]::new)).findAll();
            var hidden = new HashSet<String>();
            for (ModuleReference module : found) {
                hidden.addAll(module.descriptor().packages());
                hidden.removeAll(exported(module.descriptor()));
            }
            var types = new VisibleTypes(hidden);
            for (ModuleReference module : found) {
                surface.read(module, types, loader);
            }
        }
        return surface;
    }

    /**
     * Reads the API of Dunlin's modules, and that of the agent, whose one public class is not in a module.
     *
     * @param classPath holds the agent's class and what it depends on
     */
    static ApiSurface ofLibraryAndAgent(Collection<Path> modules, Collection<Path> classPath) throws IOException {
        ApiSurface surface = of(modules, ClassPath.libraries());
        try (var loader = loader(classPath, List.of())) {
            surface.read(load("io/dunlin/agent/AgentCaller.class", loader), new VisibleTypes(Set.of()));
        }
        return surface;
    }

    private static URLClassLoader loader(Collection<Path> ours, Collection<Path> libraries)
            throws MalformedURLException {
        var urls = new ArrayList<URL>();
        for (Path path : Stream.concat(ours.stream(), libraries.stream()).toList()) {
            urls.add(path.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static List<String> exported(ModuleDescriptor module) {
        return module.exports().stream()
                .filter(export -> !export.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .toList();
    }

    private void read(ModuleReference module, VisibleTypes types, ClassLoader loader) throws IOException {
        String name = "module " + module.descriptor().name();
        promise(Fact.ofType(name, ""));
        List<String> packages = exported(module.descriptor());
        packages.forEach(each -> promise(Fact.ofType(name, "exports " + each)));
        module.descriptor().requires().stream()
                .filter(each -> each.modifiers().contains(ModuleDescriptor.Requires.Modifier.TRANSITIVE))
                .forEach(each -> promise(Fact.ofType(name, "requires transitive " + each.name())));
        List<String> files;
        try (var reader = module.open()) {
            files = reader.list().filter(file -> file.endsWith(".class")).toList();
        }
        for (String file : files) {
            int slash = file.lastIndexOf('/');
            if (slash > 0
                    && packages.contains(file.substring(0, slash).replace('/', '.'))
                    && !file.endsWith("package-info.class")) {
                read(load(file, loader), types);
            }
        }
    }

    private static Class<?> load(String file, ClassLoader loader) throws IOException {
        String name = file.substring(0, file.length() - ".class".length()).replace('/', '.');
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException | LinkageError e) {
            throw new IOException(name + " cannot be loaded: " + e, e);
        }
    }

    private void promise(Fact fact) {
        promises.add(fact);
        offers.add(fact);
    }

    private void read(Class<?> type, VisibleTypes types) throws IOException {
        if (!types.isVisible(type)) {
            return;
        }
        String name = type.getName();
        promise(Fact.ofType(name, ""));
        for (String detail : details(type, types)) {
            promise(Fact.ofType(name, detail));
        }
        if (types.isSealedWithVisibleSubtypes(type)) {
            for (Class<?> permitted : type.getPermittedSubclasses()) {
                demands.add(new Demand(Fact.ofType(name, PERMITS + permitted.getName()), Fact.ofType(name, SEALED)));
            }
        }
        for (Member member : Member.all(type, types)) {
            var fact = new Fact(name, member.name(), "");
            var all = new ArrayList<>(List.of(fact));
            member.details().forEach(detail -> all.add(new Fact(name, member.name(), detail)));
            offers.addAll(all);
            if (member.isOwn()) {
                promises.addAll(all);
            }
            if (member.isToImplement()) {
                demands.add(new Demand(new Fact(name, member.name(), ABSTRACT), Fact.ofType(name, EXTENSIBLE)));
            }
            if (member.isEnumConstant()) {
                demands.add(new Demand(fact, Fact.ofType(name, ENUM)));
            }
        }
    }

    private static List<String> details(Class<?> type, VisibleTypes types) {
        var details = new ArrayList<String>();
        details.add(
                type.isAnnotation()
                        ? "is an annotation"
                        : type.isInterface()
                                ? "is an interface"
                                : type.isEnum() ? ENUM : type.isRecord() ? RECORD : CLASS);
        details.add("has type parameters " + TypeText.parameters(type));
        if (type.isRecord()) {
            // A record pattern lists all components in order.
            details.add("is taken apart as "
                    + Stream.of(type.getRecordComponents())
                            .map(component -> TypeText.of(component.getGenericType()) + " " + component.getName())
                            .collect(joining(", ", "(", ")")));
        }
        if (VisibleTypes.isExtensible(type)) {
            details.add(EXTENSIBLE);
        }
        if (VisibleTypes.isInstantiable(type)) {
            details.add("can be made with new");
        }
        if (types.isSealedWithVisibleSubtypes(type)) {
            details.add(SEALED);
        }
        if (type.isMemberClass() && VisibleTypes.isStatic(type.getModifiers())) {
            details.add("is static");
        }
        VisibleTypes.lineage(type).stream()
                .skip(1)
                .filter(types::isVisible)
                .forEach(each -> details.add("is a " + each.getName()));
        for (Type generic : VisibleTypes.parents(type)) {
            if (!(generic instanceof Class)) {
                details.add("is a " + TypeText.of(generic));
            }
        }
        return details;
    }
}
