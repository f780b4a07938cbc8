package io.dunlin.agent.patch.bytecode;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class PatcherTest {
    private static final Patch VALID = Patch.before("static java.net.InetAddress.getLocalHost()Ljava/net/InetAddress;");

    /** What a simulated JVM does when it is asked to retransform a class. */
    private enum Jvm {
        TRANSFORMS,
        IGNORES,
        REFUSES,
        FAILS
    }

    @Test
    void aJdkWithAllTargetsIsAccepted() {
        assertThatNoException().isThrownBy(() -> apply(Jvm.TRANSFORMS, List.of(VALID)));
    }

    @Test
    void aMissingMethodIsRefused() {
        List<Patch> patches = List.of(VALID, Patch.before("java.net.InetAddress.getRemoteHost()V"));

        assertRefused(() -> apply(Jvm.TRANSFORMS, patches), "java.net.InetAddress.getRemoteHost()V is missing");
    }

    @Test
    void aCallerInAnotherClassIsChecked() {
        assertRefused(
                () -> apply(Jvm.TRANSFORMS, List.of(VALID.calledBy("java.net.URI.create"))),
                "java.net.URI.create does not call static java.net.InetAddress.getLocalHost()");
    }

    @Test
    void aNativeMethodIsRefused() {
        List<Patch> patches = List.of(Patch.before("java.lang.Object.hashCode()I"));

        assertRefused(() -> apply(Jvm.TRANSFORMS, patches), "has no bytecode");
    }

    @Test
    void aMissingClassIsRefused() {
        List<Patch> patches = List.of(Patch.before("java.net.Inet8Address.run()V"));

        assertRefused(() -> apply(Jvm.TRANSFORMS, patches), "class java.net.Inet8Address is missing");
    }

    @Test
    void aJvmThatDoesNotChangeTheClassIsRefused() {
        assertRefused(() -> apply(Jvm.IGNORES, List.of(VALID)), "java.net.InetAddress");
        assertRefused(() -> apply(Jvm.REFUSES, List.of(VALID)), "java.net.InetAddress");
        assertRefused(() -> apply(Jvm.FAILS, List.of(VALID)), "InternalError");
    }

    @Test
    void aMissingInternalMemberIsRefused() {
        var javaBase = new JavaBase(simulate(Jvm.IGNORES));

        assertRefused(() -> javaBase.field(InetAddress.class, "color", int.class), "int java.net.InetAddress.color");
        assertRefused(() -> javaBase.field(InetAddress.class, "holder", int.class), "int java.net.InetAddress.holder");
        assertRefused(() -> javaBase.method(InetAddress.class, "paint"), "java.net.InetAddress.paint()");
        assertRefused(() -> javaBase.constructor(InetAddress.class, long.class), "java.net.InetAddress with [long]");
    }

    private static void apply(Jvm jvm, List<Patch> patches) {
        Patcher.transform(simulate(jvm), patches, "sun/nio/ch/DunlinHooks");
    }

    private static void assertRefused(ThrowingCallable action, String problem) {
        assertThatExceptionOfType(UnsupportedJdkException.class)
                .isThrownBy(action)
                .withMessageContainingAll("JDK " + Runtime.version(), problem, "use JDK 25 or 26");
    }

    private static Instrumentation simulate(Jvm jvm) {
        List<ClassFileTransformer> transformers = new ArrayList<>();
        return (Instrumentation) Proxy.newProxyInstance(
                PatcherTest.class.getClassLoader(), new Class<?>[] {Instrumentation.class}, (_, method, arguments) -> {
                    if (method.getName().equals("addTransformer")) {
                        transformers.add((ClassFileTransformer) arguments[0]);
                    } else if (method.getName().equals("retransformClasses") && jvm != Jvm.IGNORES) {
                        if (jvm == Jvm.REFUSES) {
                            throw new UnmodifiableClassException();
                        }
                        if (jvm == Jvm.FAILS) {
                            throw new InternalError("class redefinition failed: invalid class");
                        }
                        for (Class<?> type : (Class<?>[]) arguments[0]) {
                            String name = type.getName().replace('.', '/');
                            transformers
                                    .getFirst()
                                    .transform(
                                            type.getModule(), null, name, type, null, ClassPatchTest.classFileOf(type));
                        }
                    }
                    return null;
                });
    }
}
