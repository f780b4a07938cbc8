package io.dunlin.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the structure of the module node (docs/adr/0070). Each rule has been seen to fail. */
class NodeArchitectureTest {
    private static final String ROOT = "io.dunlin.node";
    private static final String INTERNAL = ROOT + ".*..";

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);

    private static String[] below(String... packages) {
        return Stream.of(packages).map(name -> ROOT + "." + name + "..").toArray(String[]::new);
    }

    @Test
    void theRootPackageHasOnlyExportedTypes() {
        classes()
                .that(resideInAPackage(ROOT))
                .and()
                .areTopLevelClasses()
                .and()
                .doNotHaveSimpleName("package-info")
                .should()
                .bePublic()
                .check(CLASSES);
    }

    @Test
    void theInternalPackagesFormNoCycles() {
        slices().matching(ROOT + ".(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void theJobsAreLayered() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .ensureAllClassesAreContainedInArchitectureIgnoring(ROOT)
                .layer("foundation")
                .definedBy(below("background", "local", "platform", "runtime", "settings", "syntax"))
                .layer("state")
                .definedBy(below("state", "managers"))
                .layer("edge")
                .definedBy(below("edge"))
                .layer("packet")
                .definedBy(below("packet"))
                .layer("nat")
                .definedBy(below("nat"))
                .layer("network")
                .definedBy(below("network"))
                .layer("diagnosis")
                .definedBy(below("diagnosis"))
                .layer("assembly")
                .definedBy(below("assembly"))
                .layer("reconcile")
                .definedBy(below("reconcile"))
                .whereLayer("state")
                .mayOnlyBeAccessedByLayers("packet", "nat", "network", "diagnosis", "assembly")
                .whereLayer("edge")
                .mayOnlyBeAccessedByLayers("packet", "network", "diagnosis", "assembly")
                .whereLayer("packet")
                .mayOnlyBeAccessedByLayers("nat", "network", "diagnosis", "assembly")
                .whereLayer("nat")
                .mayOnlyBeAccessedByLayers("network", "diagnosis", "assembly")
                .whereLayer("network")
                .mayOnlyBeAccessedByLayers("diagnosis", "assembly")
                .whereLayer("diagnosis")
                .mayOnlyBeAccessedByLayers("assembly")
                .whereLayer("assembly")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("reconcile")
                .mayNotBeAccessedByAnyLayer()
                .check(CLASSES);
    }

    @Test
    void theCoreOfNatTraversalKnowsOnlyRoutes() {
        noClasses()
                .that(resideInAnyPackage(below("nat.traversal")))
                .should()
                .dependOnClassesThat(resideInAPackage(INTERNAL)
                        .and(not(resideInAnyPackage(below("nat.traversal", "packet.routes", "background")))))
                .check(CLASSES);
    }

    @Test
    void theInternalsUseExportedValuesButNoFacades() {
        Set<JavaClass> facades = facades();
        assertThat(facades).extracting(JavaClass::getSimpleName).contains("OverlayNode", "WorkloadEndpoints");
        noClasses()
                .that(resideInAPackage(INTERNAL))
                .and(not(resideInAPackage(ROOT + ".reconcile"))) // It drives a running node from above.
                .should()
                .dependOnClassesThat(describe("are facades", facades::contains))
                .check(CLASSES);
    }

    /** Returns the exported classes that use an internal class other than a setting or a parser, directly or through another. */
    private static Set<JavaClass> facades() {
        var facades = new HashSet<JavaClass>();
        var pending = new ArrayDeque<JavaClass>();
        CLASSES.that(resideInAPackage(INTERNAL).and(not(resideInAnyPackage(below("settings", "syntax")))))
                .forEach(pending::add);
        while (!pending.isEmpty()) {
            for (Dependency use : pending.remove().getDirectDependenciesToSelf()) {
                JavaClass user = use.getOriginClass();
                if (user.getPackageName().equals(ROOT) && facades.add(user)) {
                    pending.add(user);
                }
            }
        }
        return facades;
    }
}
