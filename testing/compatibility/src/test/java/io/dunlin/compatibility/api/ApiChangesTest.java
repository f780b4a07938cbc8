package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Javac;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Applies each kind of change to a small class, and checks that only the breaking changes are reported. */
@TestInstance(Lifecycle.PER_CLASS)
class ApiChangesTest {
    private ApiSurface original;
    private ApiSurface changed;
    private List<String> changes = List.of();

    /**
     * Two versions of a class A.
     *
     * @param reported the expected report without the package name, or an empty list if the change is compatible
     */
    record Change(String name, String before, String after, List<String> reported) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Change change(String name, String before, String after, String... reported) {
        return new Change(name, before, after, List.of(reported));
    }

    static List<Change> breaking() {
        return List.of(
                change("class is gone", "public class A {}", "class A {}", "gone: A"),
                change(
                        "nested class is gone",
                        "public class A { public static class B { public int x; } }",
                        "public class A {}",
                        "gone: A$B"),
                change(
                        "method is gone",
                        "public class A { public void m(int x) {} }",
                        "public class A {}",
                        "gone: A m(int): void"),
                change(
                        "method is no longer public",
                        "public class A { public void m() {} }",
                        "public class A { protected void m() {} }",
                        "gone: A m(): void is public"),
                change(
                        "protected method is gone",
                        "public class A { protected void m() {} }",
                        "public class A {}",
                        "gone: A m(): void"),
                change(
                        "method returns another type",
                        "public class A { public Number m() { return 1; } }",
                        "public class A { public Integer m() { return 1; } }",
                        "gone: A m(): java.lang.Number"),
                change(
                        "method returns a list of something else",
                        "public class A { public java.util.List<String> m() { return null; } }",
                        "public class A { public java.util.List<Object> m() { return null; } }",
                        "gone: A m(): java.util.List is java.util.List<java.lang.String> ()"),
                change(
                        "method takes an array in place of several arguments",
                        "public final class A { public void m(int... x) {} }",
                        "public final class A { public void m(int[] x) {} }",
                        "gone: A m(int[]): void is void (int...)"),
                change(
                        "method becomes static",
                        "public final class A { public void m() {} }",
                        "public final class A { public static void m() {} }",
                        "gone: A m(): void is no static method"),
                change(
                        "method becomes final",
                        "public class A { public void m() {} }",
                        "public class A { public final void m() {} }",
                        "gone: A m(): void can be overridden"),
                change(
                        "method throws another checked exception",
                        "public final class A { public void m() {} }",
                        "public final class A { public void m() throws java.io.IOException {} }",
                        "gone: A m(): void throws "),
                change(
                        "method no longer throws what callers catch",
                        "public final class A { public void m() throws java.io.IOException {} }",
                        "public final class A { public void m() {} }",
                        "gone: A m(): void throws java.io.IOException"),
                change(
                        "constructor is gone",
                        "public class A { public A(int x) {} public A() {} }",
                        "public class A { public A() {} }",
                        "gone: A new(int)"),
                change(
                        "field is gone",
                        "public class A { public static final Object X = 1; }",
                        "public class A {}",
                        "gone: A field X"),
                change(
                        "field becomes final",
                        "public class A { public int x; }",
                        "public class A { public final int x = 1; }",
                        "gone: A field x can be set"),
                change(
                        "constant has another value",
                        "public class A { public static final int PORT = 4789; }",
                        "public class A { public static final int PORT = 8472; }",
                        "gone: A field PORT is the constant 4789"),
                change(
                        "class becomes final",
                        "public class A {}",
                        "public final class A {}",
                        "gone: A can be extended"),
                change(
                        "class becomes abstract",
                        "public class A {}",
                        "public abstract class A {}",
                        "gone: A can be made with new"),
                change(
                        "class becomes sealed",
                        "public class A {}",
                        "public sealed class A { static final class B extends A {} }",
                        "gone: A can be extended"),
                change(
                        "class becomes an interface",
                        "public abstract class A { private A() {} }",
                        "public sealed interface A { record B() implements A {} }",
                        "gone: A is a class"),
                change(
                        "class has another supertype",
                        "public final class A implements Runnable { public void run() {} }",
                        "public final class A { public void run() {} }",
                        "gone: A is a java.lang.Runnable"),
                change(
                        "type parameter is added",
                        "public final class A {}",
                        "public final class A<T> {}",
                        "gone: A has type parameters "),
                change(
                        "record gets a component",
                        "public record A(int x) {}",
                        "public record A(int x, int y) {}",
                        "gone: A is taken apart as (int x)",
                        "gone: A new(int)"),
                change(
                        "record gets a component, and keeps its old constructor",
                        "public record A(int x) {}",
                        "public record A(int x, int y) { public A(int x) { this(x, 0); } }",
                        "gone: A is taken apart as (int x)"),
                change(
                        "record loses a component",
                        "public record A(int x, int y) {}",
                        "public record A(int x) {}",
                        "gone: A is taken apart as (int x, int y)",
                        "gone: A new(int, int)",
                        "gone: A y(): int"),
                change("enum constant is gone", "public enum A { X, Y }", "public enum A { X }", "gone: A field Y"),
                change("enum gets a constant", "public enum A { X }", "public enum A { X, Y }", "new: A field Y"),
                change(
                        "sealed interface gets a case",
                        "public sealed interface A { record B() implements A {} }",
                        "public sealed interface A { record B() implements A {} record C() implements A {} }",
                        "new: A permits A$C"),
                change(
                        "interface gets a method to implement",
                        "public interface A { void m(); }",
                        "public interface A { void m(); void n(); }",
                        "new: A n(): void has to be implemented"),
                change(
                        "default method is to be implemented",
                        "public interface A { default void m() {} }",
                        "public interface A { void m(); }",
                        "gone: A m(): void has a body",
                        "new: A m(): void has to be implemented"),
                change(
                        "class gets a method to implement",
                        "public abstract class A {}",
                        "public abstract class A { protected abstract void n(); }",
                        "new: A n(): void has to be implemented"));
    }

    static List<Change> compatible() {
        return List.of(
                change("class is added", "public class A {}", "public class A { public static class B {} }"),
                change(
                        "members are added",
                        "public class A { public A(int x) {} }",
                        "public class A { public A(int x) {} public A() {} public void m() {} public int f; }"),
                change(
                        "default method is added",
                        "public interface A { void m(); }",
                        "public interface A { void m(); default void n() {} static void s() {} }"),
                change(
                        "method moves to a supertype",
                        "public class A { public void m() {} }",
                        "public class A extends B {} class B { public void m() {} }"),
                change(
                        "method moves from a hidden supertype",
                        "public class A extends B {} class B { public void m() {} }",
                        "public class A { public void m() {} }"),
                change(
                        "names of parameters and type parameters change",
                        "public class A<T> { public <M> M m(T x, M y) { return y; } }",
                        "public class A<U> { public <N> N m(U a, N b) { return b; } }"),
                change(
                        "sealed interface with a case that nobody sees gets another",
                        "public sealed interface A {} final class B implements A {}",
                        "public sealed interface A {} final class B implements A {} final class C implements A {}"),
                change(
                        "what nobody sees is gone",
                        "public final class A { int x; void m() {} protected void n() {} private static class B {} }",
                        "public final class A {}"),
                change(
                        "record gets methods",
                        "public record A(int x) {}",
                        "public record A(int x) { public A() { this(0); } public A y(int y) { return this; } }"));
    }

    /** Compiles all classes at once, each in its own package, because two compiler runs are faster than eighty. */
    @BeforeAll
    void compile(@TempDir Path directory) throws IOException {
        original = surface(directory.resolve("before"), Change::before);
        changed = surface(directory.resolve("after"), Change::after);
        changes = ApiChanges.between(throughText(original), changed);
    }

    /** Writes an API as text, and reads it again, as happens to the baseline. */
    private static ApiSurface throughText(ApiSurface surface) {
        String text = String.join("\n", ApiListing.of(surface).lines());
        return ApiListing.parse(text.lines().toList()).surface();
    }

    @Test
    void aListingLosesNothing() {
        ApiSurface read = throughText(changed);
        assertThat(read.promises()).isEqualTo(changed.promises());
        assertThat(read.demands()).isEqualTo(changed.demands());
    }

    @Test
    void aListingKeepsEveryCharacterOfAConstant() {
        var field = new Fact("A", "field TEXT", "");
        Set<Fact> facts = Set.of(field, field.withDetail("is the constant a | removed\r\n%7C $1 \\ "));
        assertThat(throughText(new ApiSurface(facts, facts, Set.of())).promises())
                .isEqualTo(facts);
    }

    private static ApiSurface surface(Path output, Function<Change, String> version) throws IOException {
        var sources = new HashMap<String, String>();
        var exports = new StringBuilder();
        for (List<Change> all : List.of(breaking(), compatible())) {
            for (Change change : all) {
                String name = packageOf(change);
                sources.put(name + "/A.java", "package " + name + "; " + version.apply(change));
                exports.append("exports ").append(name).append("; ");
            }
        }
        sources.put("module-info.java", "module sample { " + exports + "}");
        Javac.compile(sources, List.of(), output);
        return ApiSurface.of(List.of(output), List.of());
    }

    private static String packageOf(Change change) {
        return change.name().replaceAll("[ ,]+", "_").replace("class", "type").replace("interface", "face");
    }

    private List<String> reportedFor(Change change) {
        String prefix = packageOf(change) + ".";
        return changes.stream()
                .filter(line -> line.contains(": " + prefix))
                .map(line -> line.replace(prefix, ""))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("breaking")
    void reportsBreakingChanges(Change change) {
        assertThat(reportedFor(change)).containsExactlyInAnyOrderElementsOf(change.reported());
    }

    @ParameterizedTest
    @MethodSource("compatible")
    void ignoresCompatibleChanges(Change change) {
        assertThat(reportedFor(change)).isEmpty();
    }

    @Test
    void reportsAPackageThatIsNoLongerExported(@TempDir Path directory) throws IOException {
        var before = directory.resolve("before");
        var after = directory.resolve("after");
        String type = "package a; public class A {}";
        Javac.compile(
                Map.of("a/A.java", type, "module-info.java", "module m { exports a; requires transitive java.sql; }"),
                List.of(),
                before);
        Javac.compile(Map.of("a/A.java", type, "module-info.java", "module m {}"), List.of(), after);
        assertThat(ApiChanges.between(
                        ApiSurface.of(List.of(before), List.of()), ApiSurface.of(List.of(after), List.of())))
                .containsExactly(
                        "gone: a.A", "gone: module m exports a", "gone: module m requires transitive java.sql");
    }
}
