package io.dunlin.interop.consumers;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Finds references to third-party classes, methods and fields that a class path lacks. The JVM links lazily, so running
 * a program finds only those on the paths that it takes.
 */
final class Linkage implements AutoCloseable {
    private static final List<String> NOT_THIRD_PARTY =
            List.of("io/dunlin/", "java/", "javax/", "jdk/", "com/sun/", "org/jspecify/", "[");

    private final URLClassLoader classPath;
    private final Map<String, Optional<ClassModel>> classes = new HashMap<>();

    Linkage(List<Path> entries) throws IOException {
        var urls = new ArrayList<URL>();
        for (Path entry : entries) {
            urls.add(entry.toUri().toURL());
        }
        classPath = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Returns the references in the classes of a jar that cannot be resolved. */
    Set<String> missing(Path jar) throws IOException {
        var missing = new TreeSet<String>();
        try (var file = new JarFile(jar.toFile())) {
            for (JarEntry entry : file.stream()
                    .filter(each -> each.getName().endsWith(".class"))
                    .toList()) {
                for (PoolEntry constant : ClassFile.of()
                        .parse(file.getInputStream(entry).readAllBytes())
                        .constantPool()) {
                    if (constant instanceof ClassEntry type
                            && isThirdParty(type)
                            && find(type).isEmpty()) {
                        missing.add(type.asInternalName());
                    } else if (constant instanceof MemberRefEntry member
                            && isThirdParty(member.owner())
                            && !has(member.owner(), member.name() + " " + member.type())) {
                        missing.add(member.owner().asInternalName() + "." + member.name() + " " + member.type());
                    }
                }
            }
        }
        return missing;
    }

    private static boolean isThirdParty(ClassEntry type) {
        return NOT_THIRD_PARTY.stream().noneMatch(type.asInternalName()::startsWith);
    }

    /** Returns whether a class declares or inherits a member, which is given as its name and descriptor. */
    private boolean has(ClassEntry type, String member) throws IOException {
        ClassModel model = find(type).orElse(null);
        if (model == null) {
            return false;
        }
        Stream<String> declared = Stream.concat(
                model.methods().stream().map(method -> method.methodName() + " " + method.methodType()),
                model.fields().stream().map(field -> field.fieldName() + " " + field.fieldType()));
        if (declared.anyMatch(member::equals)) {
            return true;
        }
        if (member.startsWith("<init>")) {
            return false;
        }
        for (ClassEntry parent : Stream.concat(model.superclass().stream(), model.interfaces().stream())
                .toList()) {
            if (has(parent, member)) {
                return true;
            }
        }
        return false;
    }

    private Optional<ClassModel> find(ClassEntry type) throws IOException {
        String name = type.asInternalName();
        Optional<ClassModel> model = classes.get(name);
        if (model == null) {
            try (InputStream bytes = classPath.getResourceAsStream(name + ".class")) {
                model = bytes == null
                        ? Optional.empty()
                        : Optional.of(ClassFile.of().parse(bytes.readAllBytes()));
            }
            classes.put(name, model);
        }
        return model;
    }

    @Override
    public void close() throws IOException {
        classPath.close();
    }
}
