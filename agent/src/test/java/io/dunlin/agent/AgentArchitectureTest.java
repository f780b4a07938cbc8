package io.dunlin.agent;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;

/** The agent's jar hides its classes from the architecture module, so their rules are checked here. */
class AgentArchitectureTest {
    @Test
    void theAgentLeavesDestinationsAndExposureToTheRoutingPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.dunlin.agent.firewall")
                .should()
                .callCodeUnitWhere(target(owner(nameMatching(".*Firewall")))
                        .and(target(nameMatching("checkDestination|exposure"))))
                .because("the option private must not depend on each socket API")
                .check(new ClassFileImporter().importPath("target/classes"));
    }
}
