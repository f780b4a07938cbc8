package io.dunlin.classfiles;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

class DesugarTaskTest {
    private static final String SUFFIX = ".class.data";
    private static final List<Class<?>> SCENARIOS = List.of(LambdaScenarios.class.getNestMembers());

    private final Path directory;
    private final Path hidden;

    DesugarTaskTest(@TempDir Path directory) {
        this.directory = directory;
        this.hidden = directory.resolve("META-INF/dunlin-agent");
    }

    @Test
    void lambdasBehaveAsThoseThatTheJdkLinks() throws Exception {
        desugar(SCENARIOS);

        assertThat(runScenarios()).isEqualTo(new LambdaScenarios().call());
    }

    @Test
    void onlyLambdasThatAGroupCannotImplementStay() throws IOException {
        desugar(SCENARIOS);

        assertThat(SCENARIOS.stream().flatMap(type -> linkedAtRunTime(type).stream()))
                .containsOnly(Type.getType(LambdaScenarios.WithConstant.class).getClassName(), "serializable");
    }

    @Test
    void aClassThatIsNotListedKeepsItsLambdasAndWorksWithTheOthers() throws Exception {
        desugar(List.of(LambdaScenarios.class, LambdaScenarios.Derived.class, String.class));

        assertThat(linkedAtRunTime(LambdaScenarios.Base.class)).containsExactly("java.util.function.Supplier");
        assertThat(runScenarios()).isEqualTo(new LambdaScenarios().call());
    }

    @Test
    void theResultDoesNotDependOnTheOrderOfTheList() throws IOException {
        desugar(SCENARIOS);
        byte[] first = read("io.dunlin.classfiles.Lambdas$Supplier");
        desugar(SCENARIOS.reversed());

        assertThat(read("io.dunlin.classfiles.Lambdas$Supplier")).isEqualTo(first);
    }

    private void desugar(List<Class<?>> listed) throws IOException {
        if (Files.exists(hidden)) {
            Files.move(hidden, directory.resolve("earlier"));
        }
        for (Class<?> type : SCENARIOS) {
            Fixtures.copy(type, hidden, SUFFIX);
        }
        Path list = Files.write(
                directory.resolve("list"), listed.stream().map(Class::getName).toList());
        var task = new DesugarTask();
        task.setDirectory(directory.toFile());
        task.setList(list.toFile());
        task.execute();
    }

    private Object runScenarios() throws Exception {
        var loader = new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) {
                byte[] classFile = read(name);
                return defineClass(name, classFile, 0, classFile.length);
            }
        };
        Object scenarios = loader.loadClass(LambdaScenarios.class.getName())
                .getConstructor()
                .newInstance();
        return ((Callable<?>) scenarios).call();
    }

    /** Returns the interface of each remaining lambda, or the word "serializable". */
    private List<String> linkedAtRunTime(Class<?> type) {
        var node = new ClassNode();
        new ClassReader(read(type.getName())).accept(node, 0);
        return node.methods.stream()
                .flatMap(method -> Arrays.stream(method.instructions.toArray()))
                .filter(InvokeDynamicInsnNode.class::isInstance)
                .map(InvokeDynamicInsnNode.class::cast)
                .filter(site -> site.bsm.getOwner().endsWith("LambdaMetafactory"))
                .map(site -> site.bsm.getName().equals("metafactory")
                        ? Type.getReturnType(site.desc).getClassName()
                        : "serializable")
                .toList();
    }

    private byte[] read(String name) {
        try {
            return Files.readAllBytes(hidden.resolve(name.replace('.', '/') + SUFFIX));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
