package io.dunlin.overlay;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class OldJavaTest {
    @Test
    void onJava17TheEntryPointNamesTheVersions() throws Exception {
        var loader = new Java17Loader();
        // Unlike reflection, a method handle does not load the types in the signatures of the other methods.
        var named = MethodHandles.publicLookup()
                .findStatic(
                        loader.loadClass(Overlay.class.getName()),
                        "named",
                        MethodType.methodType(loader.loadClass(Overlay.Builder.class.getName()), String.class));
        assertThatThrownBy(() -> named.invoke("web"))
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageStartingWith("the Dunlin library needs Java 21 or later, but this is Java ");
    }

    /** Rejects the class files that Java 17 rejects. */
    private static final class Java17Loader extends ClassLoader {
        private static final int MAJOR_VERSION_AT = 7;
        private static final int JAVA_17 = 61;

        Java17Loader() {
            super(getPlatformClassLoader());
        }

        @Override
        protected Class<?> findClass(String name) {
            String file = "/" + name.replace('.', '/') + ".class";
            try (InputStream in = Objects.requireNonNull(Overlay.class.getResourceAsStream(file), file)) {
                byte[] bytes = in.readAllBytes();
                if (bytes[MAJOR_VERSION_AT] > JAVA_17) {
                    throw new UnsupportedClassVersionError(name);
                }
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
