package io.dunlin.agent.patch.bytecode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs patched classes in a class loader of their own, where the JVM verifies their bytecode. */
class ClassPatchTest {
    private static final String SAMPLE = Sample.class.getName() + ".";
    private static final String GREET = SAMPLE + "greet(Z)Ljava/lang/String;";
    private static final String HOOKS = "test/Hooks";

    public interface Subject {
        long sum(long a, double b, int c);

        String greet(boolean loud);

        void add(List<String> list);
    }

    public static final class Sample implements Subject {
        private static final List<String> WORDS = List.of("hello");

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
            return word(0);
        }

        private static String word(int index) {
            return WORDS.get(index);
        }
    }

    private final List<List<Object>> calls = new ArrayList<>();
    private @Nullable Object answer;

    @Test
    void aHookOnEntrySeesTheParametersAndCanReplaceTheMethod() throws Exception {
        Subject subject = patched(Patch.before("other.Type.run()V"), Patch.before(SAMPLE + "sum(JDI)J"));

        assertThat(subject.sum(1, 2, 3)).isEqualTo(6);
        assertThat(calls).containsExactly(List.of(1, subject, 1L, 2.0, 3));
        answer = 7L;
        assertThat(subject.sum(1, 2, 3)).isEqualTo(7);
    }

    @Test
    void anyAnswerSkipsAMethodWithoutAResult() throws Exception {
        Subject subject = patched(Patch.before(SAMPLE + "add(Ljava/util/List;)V"));
        List<String> list = new ArrayList<>();

        subject.add(list);
        answer = true;
        subject.add(list);

        assertThat(list).containsExactly("added");
    }

    @Test
    void aHookAfterAMethodSeesEveryReturn() throws Exception {
        Subject subject = patched(Patch.after(GREET));

        assertThat(subject.greet(true)).isEqualTo("HELLO");
        answer = "bye";
        assertThat(subject.greet(false)).isEqualTo("bye");
        assertThat(calls).containsExactly(List.of(0, subject, true, "HELLO"), List.of(0, subject, false, "<hello>"));
    }

    @Test
    void aHookAfterACallReplacesOnlyThatResult() throws Exception {
        answer = "bye";

        assertThat(patched(Patch.afterCall(GREET, SAMPLE + "word")).greet(false))
                .isEqualTo("<bye>");
    }

    @Test
    void oneMethodCanHaveSeveralPatches() throws Exception {
        Subject subject = patched(Patch.afterCall(GREET, SAMPLE + "word"), Patch.before(GREET));

        assertThat(subject.greet(false)).isEqualTo("<hello>");
        assertThat(calls).containsExactly(List.of(1, subject, false), List.of(0, subject, false, "hello"));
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

    @Test
    void anOverloadThatDoesNotDoWhatThePatchStatesIsRefused() throws Exception {
        String real = "static " + SAMPLE + "word(I)Ljava/lang/String;";
        String forwarding = "static " + SAMPLE + "word()Ljava/lang/String;";

        answer = "bye";
        Subject subject = patched(Patch.before(real).using(SAMPLE + "WORDS").calledBy(SAMPLE + "word"));
        assertThat(subject.greet(false)).isEqualTo("<bye>");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> patched(Patch.before(forwarding).using(SAMPLE + "WORDS")))
                .withMessage(forwarding + " does not use " + SAMPLE + "WORDS");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> patched(Patch.before(real).calledBy(SAMPLE + "greet")))
                .withMessage(SAMPLE + "greet does not call " + real);
    }

    @Test
    void aMethodThatHasGainedOrLostItsReceiverIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> patched(Patch.before("static " + GREET)))
                .withMessageContaining("is missing");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> patched(Patch.before(SAMPLE + "word()Ljava/lang/String;")))
                .withMessageContaining("is missing");
    }

    private Subject patched(Patch... patches) throws ReflectiveOperationException, IOException {
        var loader = new ClassLoader(ClassPatchTest.class.getClassLoader()) {
            Class<?> define(byte[] classFile) {
                return defineClass(null, classFile, 0, classFile.length);
            }
        };
        List<Hook> hooks = new ArrayList<>();
        for (int i = 0; i < patches.length; i++) {
            int index = i;
            hooks.add(values -> {
                List<Object> call = new ArrayList<>(List.of(values));
                call.addFirst(index);
                calls.add(call);
                return answer;
            });
        }
        Field connected = loader.define(HookClass.classFile(HOOKS)).getDeclaredField("hooks");
        connected.setAccessible(true);
        new HookClass(connected).connect(hooks);
        return (Subject) loader.define(ClassPatch.apply(classFileOf(Sample.class), List.of(patches), HOOKS))
                .getConstructor()
                .newInstance();
    }

    static byte[] classFileOf(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return Objects.requireNonNull(in).readAllBytes();
        }
    }
}
