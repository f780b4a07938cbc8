package io.dunlin.architecture;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import org.junit.jupiter.api.Test;

/** Checks the structure of the module swarm. Each rule has been seen to fail (docs/adr/0003). */
class SwarmArchitectureTest {
    private static final String SWARM = "io.dunlin.swarm";
    private static final String CODECS = SWARM + ".service.stored";
    private static final String STATE = "io.dunlin.cluster.state";

    /** {@link ArchitectureTest} checks that no other module uses cluster. */
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("/io/dunlin/cluster/microraft/"))
            .importPackages(SWARM, "io.dunlin.cluster");

    @Test
    void onlyTheStateMachineAndTheCodecsUseTheStoredSettingsOfAService() {
        DescribedPredicate<JavaAccess<?>> settings = targetOwner(
                        nameMatching(STATE + "\\.(ServiceEntry|Command\\$UpdateService)"))
                .and(target(name("settings")));

        assertThat(CLASSES.get(CODECS + ".ServiceCodec").getAccessesFromSelf()).anyMatch(settings);
        noClasses()
                .that(DescribedPredicate.not(resideInAnyPackage(STATE, CODECS)))
                .should()
                .accessTargetWhere(settings)
                .check(CLASSES);
    }

    @Test
    void packagesFormNoCyclesExceptThroughTheFacades() {
        slices().assignedFrom(new PackagesAndFacades())
                .should()
                .beFreeOfCycles()
                .check(CLASSES);
    }

    /**
     * Assigns one slice to each package, and a second one to the facades: the exported classes that start a node through
     * {@code assembly}. They are above all packages, while the other exported types are below those that use them.
     */
    private static final class PackagesAndFacades implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            if (!type.getPackageName().startsWith(SWARM)) {
                return SliceIdentifier.ignore();
            }
            return SliceIdentifier.of(isFacade(type) ? "facades" : type.getPackageName());
        }

        private static boolean isFacade(JavaClass type) {
            if (type.getEnclosingClass().isPresent()) {
                return isFacade(type.getEnclosingClass().get());
            }
            return type.getPackageName().equals(SWARM)
                    && type.getDirectDependenciesFromSelf().stream()
                            .anyMatch(each ->
                                    each.getTargetClass().getPackageName().equals(SWARM + ".assembly"));
        }

        @Override
        public String getDescription() {
            return "the packages and the facades of swarm";
        }
    }
}
