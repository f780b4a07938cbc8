package io.dunlin.classfiles;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The classes that a JVM of one release sees: its own API, and a class path. Not thread-safe. */
final class Hierarchy {
    private final JdkApi jdk;
    private final Function<String, Optional<byte[]>> classPath;
    private final Map<String, Optional<TypeInfo>> types = new HashMap<>();
    private final Map<String, Set<String>> ancestors = new HashMap<>();

    /** The function returns the class file with a given internal name. */
    Hierarchy(int release, Function<String, Optional<byte[]>> classPath) {
        this.jdk = JdkApi.of(release);
        this.classPath = classPath;
    }

    boolean isInJdk(String type) {
        return jdk.has(type);
    }

    /** Returns the type itself, followed by all its known supertypes. */
    Set<String> ancestorsOf(String type) {
        Set<String> all = ancestors.get(type);
        if (all == null) {
            all = new LinkedHashSet<>(Set.of(type));
            for (String supertype : find(type).map(TypeInfo::supertypes).orElse(List.of())) {
                all.addAll(ancestorsOf(supertype));
            }
            ancestors.put(type, all);
        }
        return all;
    }

    boolean knowsAncestorsOf(String type) {
        return ancestorsOf(type).stream().allMatch(ancestor -> find(ancestor).isPresent());
    }

    /** Returns whether the owner declares or inherits the member. */
    boolean has(String owner, String name, String descriptor) {
        for (String type : name.equals("<init>") ? Set.of(owner) : ancestorsOf(owner)) {
            if (find(type).filter(found -> found.declares(name, descriptor)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private Optional<TypeInfo> find(String type) {
        return types.computeIfAbsent(
                type, name -> jdk.find(name).or(() -> classPath.apply(name).map(TypeInfo::read)));
    }
}
