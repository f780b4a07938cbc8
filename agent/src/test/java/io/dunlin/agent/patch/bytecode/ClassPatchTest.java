package io.dunlin.agent.patch.bytecode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs patched classes in a class loader of their own, where the JVM verifies their bytecode. */
class ClassPatchTest {
    private static final String SAMPLE = Sample.class.getName() + ".";
    private static final String GREET = SAMPLE + "greet(Z)Ljava/lang/String;";

    public interface Subject {
        long sum(long a, double b, int c);

        String greet(boolean loud);

        void add(List<String> list);
    }

    public static final class Sample implements Subject {
        @Override
        public long sum(long a, double b, int c) {
            return a + (long) b + c;
        }

        @Override
        public String greet(boolean loud) {
            if (loud) {
                return "HELLO";
            }
            return "<".concat(word()).concat(">");
        }

        @Override
        public void add(List<String> list) {
            list.add("added");
        }

        private static String word() {
            return "hello";
        }
    }

    /** Takes the place of the class that is defined in {@code java.base}. */
    public static final class Hooks {
        static final List<List<Object>> CALLS = new ArrayList<>();
        static @Nullable Object answer;

        private Hooks() {}

        public static @Nullable Object call(int index, Object[] values) {
            List<Object> call = new ArrayList<>(List.of(values));
            call.addFirst(index);
            CALLS.add(call);
            return answer;
        }
    }

    @BeforeEach
    void reset() {
        Hooks.CALLS.clear();
        Hooks.answer = null;
    }

    @Test
    void aHookOnEntrySeesTheParametersAndCanReplaceTheMethod() throws Exception {
        Subject subject = patched(Patch.before("other.Type.run()V"), Patch.before(SAMPLE + "sum(JDI)J"));

        assertThat(subject.sum(1, 2, 3)).isEqualTo(6);
        assertThat(Hooks.CALLS).containsExactly(List.of(1, subject, 1L, 2.0, 3));
        Hooks.answer = 7L;
        assertThat(subject.sum(1, 2, 3)).isEqualTo(7);
    }

    @Test
    void anyAnswerSkipsAMethodWithoutAResult() throws Exception {
        Subject subject = patched(Patch.before(SAMPLE + "add(Ljava/util/List;)V"));
        List<String> list = new ArrayList<>();

        subject.add(list);
        Hooks.answer = true;
        subject.add(list);

        assertThat(list).containsExactly("added");
    }

    @Test
    void aHookAfterAMethodSeesEveryReturn() throws Exception {
        Subject subject = patched(Patch.after(GREET));

        assertThat(subject.greet(true)).isEqualTo("HELLO");
        Hooks.answer = "bye";
        assertThat(subject.greet(false)).isEqualTo("bye");
        assertThat(Hooks.CALLS)
                .containsExactly(List.of(0, subject, true, "HELLO"), List.of(0, subject, false, "<hello>"));
    }

    @Test
    void aHookAfterACallReplacesOnlyThatResult() throws Exception {
        Hooks.answer = "bye";

        assertThat(patched(Patch.afterCall(GREET, "word")).greet(false)).isEqualTo("<bye>");
    }

    @Test
    void oneMethodCanHaveSeveralPatches() throws Exception {
        Subject subject = patched(Patch.afterCall(GREET, "word"), Patch.before(GREET));

        assertThat(subject.greet(false)).isEqualTo("<hello>");
        assertThat(Hooks.CALLS).containsExactly(List.of(1, subject, false), List.of(0, subject, false, "hello"));
    }

    @Test
    void aPatchThatFindsNoPlaceIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> patched(Patch.before(SAMPLE + "sum(JDJ)J")))
                .withMessageContaining("sum(JDJ)J is missing");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> patched(Patch.after(SAMPLE + "sum(JDI)J")))
                .withMessageContaining("does not return an object");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> patched(Patch.afterCall(GREET, "sentence")))
                .withMessageContaining("does not get an object from sentence");
    }

    private static Subject patched(Patch... patches) throws ReflectiveOperationException, IOException {
        byte[] classFile = ClassPatch.apply(
                ClassFile.of(), classFileOf(Sample.class), List.of(patches), ClassDesc.of(Hooks.class.getName()));
        var loader = new ClassLoader(ClassPatchTest.class.getClassLoader()) {
            Class<?> define() {
                return defineClass(null, classFile, 0, classFile.length);
            }
        };
        return (Subject) loader.define().getConstructor().newInstance();
    }

    static byte[] classFileOf(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return Objects.requireNonNull(in).readAllBytes();
        }
    }
}
