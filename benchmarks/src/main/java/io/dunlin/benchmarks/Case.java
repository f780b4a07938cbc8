package io.dunlin.benchmarks;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A benchmark with one value for each of its parameters.
 *
 * @param benchmark the fully qualified name of the method
 */
record Case(String benchmark, SortedMap<String, String> parameters) {
    /** Returns a case for each combination of the values. */
    static List<Case> combinations(String benchmark, Map<String, String[]> values) {
        List<Case> cases = List.of(new Case(benchmark, new TreeMap<>()));
        for (var parameter : new TreeMap<>(values).entrySet()) {
            cases = cases.stream()
                    .flatMap(each ->
                            Arrays.stream(parameter.getValue()).map(value -> each.with(parameter.getKey(), value)))
                    .toList();
        }
        return cases;
    }

    Case with(String name, String value) {
        var more = new TreeMap<>(parameters);
        more.put(name, value);
        return new Case(benchmark, more);
    }

    boolean isCompared() {
        return owner().isAnnotationPresent(ComparedWithBaseline.class);
    }

    boolean mayAllocate() {
        for (Method method : owner().getMethods()) {
            MayAllocate may = method.getAnnotation(MayAllocate.class);
            if (may != null && benchmark.endsWith("." + method.getName())) {
                return may.with().length == 0 || Arrays.stream(may.with()).anyMatch(settings()::contains);
            }
        }
        return false;
    }

    private Class<?> owner() {
        try {
            return Class.forName(
                    benchmark.substring(0, benchmark.lastIndexOf('.')), false, Case.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("JMH lists " + benchmark + ", but its class cannot be found", e);
        }
    }

    private List<String> settings() {
        return parameters.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .toList();
    }

    @Override
    public String toString() {
        String name = benchmark.substring(owner().getPackageName().length() + 1);
        return (name + " " + String.join(" ", settings())).strip();
    }
}
