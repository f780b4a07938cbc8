package io.dunlin.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.net.URL;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Keeps the API small: export what the docs show, and what those signatures need. */
class ExportsTest {
    /** With {@code AgentCaller}, which is in no module, there are 228. */
    private static final int MAX_TYPES = 227;

    private static Set<String> exportedPackages() throws IOException {
        var packages = new HashSet<String>();
        for (URL file : Collections.list(ExportsTest.class.getClassLoader().getResources("module-info.class"))) {
            try (var input = file.openStream()) {
                ModuleDescriptor.read(input).exports().stream()
                        .filter(export -> !export.isQualified())
                        .forEach(export -> packages.add(export.source()));
            }
        }
        return packages;
    }

    @Test
    void fewTypesAreExported() throws IOException {
        Set<String> exported = exportedPackages();

        assertThat(ArchitectureTest.CLASSES.stream()
                        .filter(type -> exported.contains(type.getPackageName()) && type.isTopLevelClass())
                        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                        .map(JavaClass::getName))
                .contains("io.dunlin.overlay.Overlay", "io.dunlin.daemon.Daemon", "io.dunlin.ipam.Ipam")
                .hasSizeLessThanOrEqualTo(MAX_TYPES);
    }

    @Test
    void nothingIsDeprecated() {
        assertThat(ArchitectureTest.CLASSES.stream()
                        .filter(type -> type.isAnnotatedWith(Deprecated.class)
                                || type.getMembers().stream()
                                        .anyMatch(member -> member.isAnnotatedWith(Deprecated.class))))
                .as("delete what you replace")
                .isEmpty();
    }
}
