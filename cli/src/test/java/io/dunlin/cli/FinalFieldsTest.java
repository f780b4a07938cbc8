package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** JDK 26 prints warnings when a library sets a final field by reflection, and a later JDK will refuse to (JEP 500). */
@Tag("slow")
class FinalFieldsTest {
    private static final class Offender {
        @CommandLine.Option(names = "--label")
        @SuppressWarnings("UnusedVariable") // found by reflection
        final List<String> labels = List.of();
    }

    @Test
    void noLibraryIsAskedToSetAFinalField() {
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages(
                        "io.dunlin.cli",
                        "io.dunlin.daemon",
                        "io.dunlin.runners",
                        "io.dunlin.docker",
                        "io.dunlin.swarm");

        assertThat(classes.contain(SwarmCommand.class)).isTrue();
        assertThat(classes.stream()
                        .filter(type -> !type.getName().startsWith(FinalFieldsTest.class.getName()))
                        .map(JavaClass::reflect)
                        .flatMap(FinalFieldsTest::injectedFinalFields))
                .as("remove the modifier final from these fields")
                .isEmpty();
    }

    @Test
    void findsAFinalOption() {
        assertThat(injectedFinalFields(Offender.class).map(Field::getName)).containsExactly("labels");
    }

    /** Jackson creates records through their constructors, and only reads enum constants. */
    private static Stream<Field> injectedFinalFields(Class<?> type) {
        return Arrays.stream(type.getDeclaredFields())
                .filter(field -> !type.isRecord() && !field.isEnumConstant() && Modifier.isFinal(field.getModifiers()))
                .filter(field -> Arrays.stream(field.getAnnotations()).anyMatch(FinalFieldsTest::injects));
    }

    private static boolean injects(Annotation annotation) {
        Class<?> type = annotation.annotationType();
        return CommandLine.class.equals(type.getEnclosingClass()) || type.isAnnotationPresent(JacksonAnnotation.class);
    }
}
