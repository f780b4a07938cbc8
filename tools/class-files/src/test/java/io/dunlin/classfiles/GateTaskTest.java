package io.dunlin.classfiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.lang.classfile.ClassFileElement;
import java.lang.foreign.Arena;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.spec.NamedParameterSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Gatherer;
import java.util.zip.Deflater;
import javax.crypto.KDF;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GateTaskTest {
    private final Path directory;

    GateTaskTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static final class Calls {
        Object parse() {
            return InetAddress.ofLiteral("::1");
        }
    }

    @Test
    void aFindingNamesTheClassTheMethodTheLineAndTheMember() throws IOException {
        assertThat(findings(21, Calls.class))
                .singleElement()
                .asString()
                .matches("io.dunlin.classfiles.GateTaskTest\\$Calls.parse, line [1-9]\\d: "
                        + "java.net.InetAddress.ofLiteral\\(String\\)");
    }

    abstract static class Uses implements Gatherer<String, String, String> {
        @Nullable
        KDF field;

        Object constant() {
            return NamedParameterSpec.ML_KEM_768;
        }

        Function<String, Inet4Address> reference() {
            return Inet4Address::ofLiteral;
        }

        Object literal() {
            return ClassFileElement[].class;
        }

        AutoCloseable conversion(Deflater deflater) {
            return deflater;
        }
    }

    @Test
    void everyKindOfUseIsFound() throws IOException {
        assertThat(missing(21, Uses.class))
                .containsExactly(
                        "java.util.stream.Gatherer",
                        "javax.crypto.KDF",
                        "java.security.spec.NamedParameterSpec.ML_KEM_768",
                        "java.net.Inet4Address.ofLiteral(String)",
                        "java.lang.classfile.ClassFileElement",
                        "java.util.zip.Deflater as a java.lang.AutoCloseable");
    }

    static final class Names extends ArrayList<String> {
        private static final long serialVersionUID = 1;
    }

    static final class Inherits {
        String first(Names names, ArrayDeque<String> queue) {
            return names.getFirst() + queue.getFirst();
        }
    }

    @Test
    void inheritedMembersAreResolvedThroughTheClassPath() throws IOException {
        assertThat(missing(17, Inherits.class, Names.class)).containsExactly(Names.class.getName() + ".getFirst()");
    }

    sealed interface Shape {}

    enum Round implements Shape {
        CIRCLE
    }

    static final class Bootstraps {
        int sides(Shape shape) {
            return switch (shape) {
                case Round.CIRCLE -> 0;
            };
        }
    }

    @Test
    void whatOnlyTheCompilerCallsIsFound() throws IOException {
        assertThat(missing(11, Bootstraps.class))
                .contains(
                        "java.lang.runtime.SwitchBootstraps.typeSwitch(MethodHandles$Lookup, String, MethodType, Object[])",
                        "java.lang.Enum$EnumDesc.of(ClassDesc, String)",
                        "java.lang.MatchException");
    }

    static final class Allowed {
        Object all(MethodHandle handle, int[] numbers, List<String> names) throws Throwable {
            return List.of((long) handle.invokeExact(1), numbers.clone(), names.getFirst(), Arena.ofAuto());
        }
    }

    @Test
    void previewApiPolymorphicSignaturesAndArraysPass() throws IOException {
        assertThat(findings(21, Allowed.class)).isEmpty();
    }

    private List<String> missing(int release, Class<?>... types) throws IOException {
        return findings(release, types).stream()
                .map(line -> line.replaceFirst(".*: ", ""))
                .toList();
    }

    private List<String> findings(int release, Class<?>... types) throws IOException {
        for (Class<?> type : types) {
            Fixtures.copy(type, directory, ".class");
        }
        var task = new GateTask();
        task.setDirectory(directory.toFile());
        task.setClassPath(directory.toString());
        task.setSource(25);
        task.setRelease(release);
        Throwable failure = catchThrowable(task::execute);
        if (failure == null) {
            return List.of();
        }
        assertThat(failure).hasMessageStartingWith("Java " + release + " lacks");
        return Objects.requireNonNull(failure.getMessage())
                .lines()
                .filter(line -> line.startsWith("  "))
                .map(String::strip)
                .toList();
    }
}
