package io.dunlin.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks that dependencies point one way: cli → daemon → runners → swarm → node and cluster, node → vxlan-core, and
 * inside vxlan-core stages → io → packets → wire formats. The module gossip needs only common, and ipam nothing.
 * {@link NodeArchitectureTest} checks the inside of node. Each rule has been seen to fail (docs/adr/0003).
 */
class ArchitectureTest {
    /** Shared with {@link ThreadsArchitectureTest}, because the heap has no room for a second copy. */
    static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("/io/dunlin/cluster/microraft/"))
            .importPackages("io.dunlin");

    private static final DescribedPredicate<JavaClass> JDK_AND_ANNOTATIONS =
            resideInAnyPackage("java..", "javax..", "jdk..", "org.jspecify..").as("the JDK and JSpecify");

    @Test
    void theRulesSeeTheProject() {
        // A rule that matches no class passes, so the packages that the rules name must exist.
        assertThat(CLASSES.stream().map(JavaClass::getPackageName))
                .contains(
                        "io.dunlin.vxlan",
                        "io.dunlin.vxlan.wire",
                        "io.dunlin.vxlan.packet",
                        "io.dunlin.vxlan.io",
                        "io.dunlin.vxlan.io.linux",
                        "io.dunlin.cluster.manager",
                        "io.dunlin.daemon",
                        "io.dunlin.docker",
                        "io.dunlin.runners.programs",
                        "io.dunlin.gossip",
                        "io.dunlin.gossip.loop",
                        "io.dunlin.gossip.sockets",
                        "io.dunlin.gossip.transport",
                        "io.dunlin.gossip.wire",
                        "io.dunlin.ipam",
                        "io.dunlin.ipsec",
                        "io.dunlin.ipsec.aead",
                        "io.dunlin.ipsec.wire",
                        "io.dunlin.kubernetes",
                        "io.dunlin.lb",
                        "io.dunlin.links",
                        "io.dunlin.common.threads",
                        "io.dunlin.metrics",
                        "io.dunlin.netty",
                        "io.dunlin.nio",
                        "io.dunlin.node",
                        "io.dunlin.overlay",
                        "io.dunlin.swarm",
                        "io.dunlin.swarm.manage",
                        "io.dunlin.tcp",
                        "io.dunlin.cli");
    }

    @Test
    void wireFormatsDependOnNothing() {
        classes()
                .that(resideInAPackage("io.dunlin.vxlan.wire.."))
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage("io.dunlin.vxlan.wire..", "io.dunlin.common.crypto", "io.dunlin.common.text")
                                .or(JDK_AND_ANNOTATIONS)
                                // This stands for the JDK's allocator. It is in another package only so that it is not
                                // exported.
                                .or(nameMatching("io\\.dunlin\\.common\\.host\\.DirectBuffers")))
                .check(CLASSES);
        classes()
                .that(resideInAPackage("io.dunlin.gossip.wire.."))
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage("io.dunlin.gossip.wire..", "io.dunlin.common.log", "io.dunlin.common.crypto")
                                .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
    }

    @Test
    void gossipStandsAloneAndItsProtocolRunsOnAnyTransport() {
        noClasses()
                .that(resideInAPackage("io.dunlin.gossip.."))
                .should()
                .dependOnClassesThat(resideInAPackage("io.dunlin..")
                        .and(not(resideInAnyPackage("io.dunlin.gossip..", "io.dunlin.common.."))))
                .check(CLASSES);
        noClasses()
                .that(resideInAPackage("io.dunlin.gossip.."))
                .and(not(resideInAnyPackage("io.dunlin.gossip.loop..", "io.dunlin.gossip.sockets..")))
                .and(not(nameMatching(
                        ".*\\.(Gossip|GossipAssembly|GossipThreads|ProtocolThread)(\\$.*)?"))) // the assembly
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.dunlin.gossip.loop..", "io.dunlin.gossip.sockets.."))
                .check(CLASSES);
    }

    @Test
    void commonNeedsNoOtherModuleAndLinksNeedOnlyGossip() {
        classes()
                .that(resideInAPackage("io.dunlin.common.."))
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage("io.dunlin.common..", "org.slf4j..").or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
        classes()
                .that(resideInAPackage("io.dunlin.links.."))
                .should()
                .onlyDependOnClassesThat(
                        resideInAnyPackage("io.dunlin.links..", "io.dunlin.gossip..", "io.dunlin.common..")
                                .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
    }

    @Test
    void onlyTwoAdaptersAndTheHttpLayerOfTheEngineApiUseNetty() {
        noClasses()
                .that(not(resideInAnyPackage(
                        "io.dunlin.grpc",
                        "io.dunlin.netty..",
                        "io.dunlin.engine.http",
                        "io.dunlin.engine.proxy",
                        "io.dunlin.engine.server",
                        "io.dunlin.engine.wire")))
                .should()
                .dependOnClassesThat(resideInAPackage("io.netty.."))
                .check(CLASSES);
    }

    @Test
    void nioChannelsNeedOnlyTcp() {
        classes()
                .that(resideInAPackage("io.dunlin.nio.."))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.dunlin.nio..",
                                "io.dunlin.tcp..",
                                "io.dunlin.common.threads",
                                "io.dunlin.vxlan.wire..")
                        .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
    }

    @Test
    void onlyTheRoutingPackageAsksTheFirewallAboutDestinationsAndExposure() {
        noClasses()
                .that(not(resideInAPackage("io.dunlin.nio.routing")))
                .should()
                .callCodeUnitWhere(target(owner(nameMatching(".*\\.HostFirewall")))
                        .and(target(nameMatching("checkDestination|exposure"))))
                .because("the option private must not depend on each socket API")
                .check(CLASSES);
    }

    @Test
    void poolsUseTheJdkOnly() {
        classes()
                .that(resideInAPackage("io.dunlin.ipam.."))
                .should()
                .onlyDependOnClassesThat(resideInAPackage("io.dunlin.ipam..").or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
    }

    @Test
    void managersNeedPoolsCertificatesAndTheirLibraryOnly() {
        classes()
                .that(resideInAPackage("io.dunlin.cluster.."))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.dunlin.cluster..",
                                "io.dunlin.ipam..",
                                "io.dunlin.common..",
                                "io.microraft..",
                                "org.bouncycastle..",
                                "org.slf4j")
                        .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
    }

    @Test
    void tcpNeedsPacketsOnly() {
        classes()
                .that(resideInAPackage("io.dunlin.tcp"))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.dunlin.tcp",
                                "io.dunlin.common.crypto",
                                "io.dunlin.common.pacing",
                                "io.dunlin.vxlan.packet",
                                "io.dunlin.vxlan.wire..")
                        .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
    }

    @Test
    void channelsNeedTcpAndNettyOnlyAndOnlyGrpcNeedsChannels() {
        classes()
                .that(resideInAPackage("io.dunlin.netty.."))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.dunlin.netty..",
                                "io.dunlin.tcp..",
                                "io.dunlin.common..",
                                "io.dunlin.vxlan.wire..",
                                "io.netty..")
                        .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
        noClasses()
                .that(not(resideInAnyPackage("io.dunlin.netty..", "io.dunlin.grpc")))
                .should()
                .dependOnClassesThat(resideInAPackage("io.dunlin.netty.."))
                .check(CLASSES);
    }

    @Test
    void nodesNeedNoMetricsAndOnlyTheirBinderNeedsMicrometer() {
        noClasses()
                .that(resideInAnyPackage("io.dunlin.node..", "io.dunlin.swarm.."))
                .should()
                .dependOnClassesThat(resideInAPackage("io.dunlin.metrics.."))
                .check(CLASSES);
        noClasses()
                .that(not(nameMatching("io\\.dunlin\\.metrics\\.DunlinMetrics(\\$.*)?")))
                .should()
                .dependOnClassesThat(resideInAPackage("io.micrometer.."))
                .check(CLASSES);
    }

    @Test
    void nodesNeedNoSwarmAndSwarmsNoProgram() {
        noClasses()
                .that(resideInAPackage("io.dunlin.node.."))
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("io.dunlin.swarm..", "io.dunlin.cluster..", "io.dunlin.docker.."))
                .check(CLASSES);
        noClasses()
                .that(resideInAnyPackage("io.dunlin.swarm..", "io.dunlin.docker.."))
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.dunlin.runners..", "io.dunlin.daemon..", "io.dunlin.cli.."))
                .check(CLASSES);
    }

    @Test
    void theEntryPointNeedsNeitherTheDaemonNorDocker() {
        noClasses()
                .that(resideInAPackage("io.dunlin.overlay.."))
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                        "io.dunlin.agent..",
                        "io.dunlin.cli..",
                        "io.dunlin.daemon..",
                        "io.dunlin.docker..",
                        "io.dunlin.engine..",
                        "io.dunlin.runners.."))
                .check(CLASSES);
    }

    @Test
    void kubernetesKnowsOfPairingsButNotOfTheNodeAndOnlyTheAgentUsesIt() {
        classes()
                .that(resideInAPackage("io.dunlin.kubernetes.."))
                .and(not(resideInAPackage("io.dunlin.kubernetes.pairs")))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.dunlin.kubernetes..",
                                "io.dunlin.common..",
                                "io.dunlin.vxlan.wire..",
                                "com.fasterxml.jackson.core..")
                        .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
        noClasses()
                .that(not(resideInAnyPackage("io.dunlin.kubernetes..", "io.dunlin.agent..")))
                .should()
                .dependOnClassesThat(resideInAPackage("io.dunlin.kubernetes.."))
                .check(CLASSES);
    }

    @Test
    void onlySwarmUsesCluster() {
        noClasses()
                .that(not(resideInAnyPackage("io.dunlin.cluster..", "io.dunlin.swarm..")))
                .should()
                .dependOnClassesThat(resideInAPackage("io.dunlin.cluster.."))
                .check(CLASSES);
    }

    @Test
    void theDaemonAndTheRunnersKnowNoCommandLine() {
        noClasses()
                .that(resideInAnyPackage("io.dunlin.daemon..", "io.dunlin.runners.."))
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.dunlin.cli..", "picocli.."))
                .check(CLASSES);
        noClasses()
                .that(resideInAPackage("io.dunlin.runners.."))
                .should()
                .dependOnClassesThat(resideInAPackage("io.dunlin.daemon.."))
                .check(CLASSES);
    }

    @Test
    void servicesNeedTheCoreWithoutItsDevicesAndPersistentMaps() {
        classes()
                .that(resideInAnyPackage("io.dunlin.lb", "io.dunlin.lb.internal"))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.dunlin.lb",
                                "io.dunlin.lb.internal",
                                "io.dunlin.common..",
                                "io.dunlin.vxlan",
                                "io.dunlin.vxlan.internal",
                                "io.dunlin.vxlan.packet..",
                                "io.dunlin.vxlan.wire..",
                                "org.pcollections..")
                        .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
    }

    @Test
    void packetsDependOnWireFormatsOnly() {
        classes()
                .that(resideInAPackage("io.dunlin.vxlan.packet.."))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage("io.dunlin.vxlan.packet..", "io.dunlin.vxlan.wire..")
                        .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
    }

    @Test
    void encryptionUsesTheJdkTheCoresPacketsAndBouncyCastle() {
        classes()
                .that(resideInAPackage("io.dunlin.ipsec.."))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.dunlin.ipsec..",
                                "io.dunlin.vxlan.wire..",
                                "io.dunlin.vxlan.packet..",
                                "io.dunlin.common..",
                                "org.bouncycastle.crypto..")
                        .or(JDK_AND_ANNOTATIONS)
                        .or(nameMatching("io\\.dunlin\\.vxlan\\.io\\.linux\\.internal\\.VmClock")))
                .check(CLASSES);
    }

    @Test
    void devicesAndSocketsKnowNoStages() {
        noClasses()
                .that(resideInAPackage("io.dunlin.vxlan.io.."))
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.dunlin.vxlan", "io.dunlin.vxlan.internal"))
                .check(CLASSES);
    }

    @Test
    void theCoreUsesOnlyTheJdkAndCommon() {
        classes()
                .that(resideInAPackage("io.dunlin.vxlan.."))
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage("io.dunlin.vxlan..", "io.dunlin.common..")
                        .or(JDK_AND_ANNOTATIONS))
                .check(CLASSES);
    }

    @Test
    void lowerLayersUseNeitherTheNodeNorTheCommandLine() {
        noClasses()
                .that(resideInAPackage("io.dunlin.vxlan.."))
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.dunlin.node..", "io.dunlin.cli..", "io.dunlin.examples.."))
                .check(CLASSES);
        noClasses()
                .that(resideInAPackage("io.dunlin.node.."))
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage("io.dunlin.cli..", "io.dunlin.examples..", "io.dunlin.testkit.."))
                .check(CLASSES);
    }

    @Test
    void packagesFormNoCycles() {
        slices().assignedFrom(new PackagesWithoutFacades())
                .should()
                .beFreeOfCycles()
                .check(CLASSES);
    }

    /** Assigns one slice to each package, together with its internal part. The tests of node and swarm check the cycles through their facades. */
    private static final class PackagesWithoutFacades implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return Set.of("io.dunlin.node", "io.dunlin.swarm").contains(type.getPackageName())
                    ? SliceIdentifier.ignore()
                    : SliceIdentifier.of(type.getPackageName().replaceAll("\\.internal$", ""));
        }

        @Override
        public String getDescription() {
            return "packages other than the APIs of node and swarm";
        }
    }

    @Test
    void privateFilesAreCreatedInOnePlace() {
        noClasses()
                .that(not(resideInAPackage("io.dunlin.common.host")))
                .should()
                .callMethod(PosixFilePermissions.class, "asFileAttribute", Set.class)
                .check(CLASSES);
    }

    @Test
    void onlyLinuxIoAndEnginesCallIntoNativeCode() {
        noClasses()
                .that(not(resideInAnyPackage("io.dunlin.vxlan.io.linux..", "io.dunlin.ipsec.aead..")))
                .should()
                .dependOnClassesThat(nameMatching("java\\.lang\\.foreign\\.(Linker|SymbolLookup|FunctionDescriptor).*"))
                .check(CLASSES);
    }

    @Test
    void coresTakeTimeAndRandomnessFromOutside() {
        noClasses()
                .that(not(resideInAnyPackage(
                        "io.dunlin.cli..",
                        "io.dunlin.daemon..",
                        "io.dunlin.examples..",
                        "io.dunlin.kubernetes.pairs",
                        "io.dunlin.overlay..",
                        "io.dunlin.testkit..")))
                .and(not(nameMatching(".*\\.(EspEndpoint|ClusterWatch)"))) // Like Overlay, they supply them to a core.
                .and(not(resideInAPackage("io.dunlin.common.threads"))) // A lock's condition waits in real time.
                .and(not(nameMatching(".*\\.(ReconcileLoop|ReconciledResource)"))) // So does their Flag.
                .and(not(
                        nameMatching("io\\.dunlin\\.nio\\.select\\.Timeout"))) // The JDK's selectors wait in real time.
                .should()
                .callCodeUnitWhere(readsClockOrSleepsOrRollsDice())
                .check(CLASSES);
    }

    private static DescribedPredicate<JavaCall<?>> readsClockOrSleepsOrRollsDice() {
        return target(owner(nameMatching("java\\.lang\\.System")))
                .and(target(nameMatching("nanoTime|currentTimeMillis")))
                .or(target(owner(nameMatching("java\\.lang\\.Thread"))).and(target(nameMatching("sleep"))))
                .or(target(owner(nameMatching("java\\.lang\\.Math"))).and(target(nameMatching("random"))))
                .or(target(owner(nameMatching("java\\.time\\.(Instant|Clock|Local.*|Zoned.*)")))
                        .and(target(nameMatching("now|system.*"))))
                .or(target(
                                owner(
                                        nameMatching(
                                                "java\\.util\\.(Random|UUID|concurrent\\.ThreadLocalRandom)|java\\.security\\.SecureRandom")))
                        .and(target(nameMatching("<init>|randomUUID|current|getInstance.*"))))
                .as("a clock, sleep or random numbers");
    }

    @Test
    void nothingThatRunsBesideANodeStartsAVirtualThread() {
        noClasses()
                .that(not(resideInAnyPackage("io.dunlin.cli.demo..", "io.dunlin.examples..", "io.dunlin.testkit..")))
                .should()
                .accessTargetWhere(JavaAccess.Predicates.target(
                        nameMatching("ofVirtual|startVirtualThread|newVirtualThreadPerTaskExecutor")))
                .because("the JDK loses one that begins a timed wait while the heap is full (docs/adr/0133)")
                .check(CLASSES);
    }

    @Test
    void theLibraryLeavesTheCommonPoolToTheApplication() {
        noClasses()
                .that(not(resideInAnyPackage("io.dunlin.cli..", "io.dunlin.examples..", "io.dunlin.testkit..")))
                .should()
                .accessTargetWhere(
                        DescribedPredicate.describe("uses the common pool", ArchitectureTest::usesCommonPool))
                .because("the application can occupy all of its threads")
                .check(CLASSES);
    }

    private static boolean usesCommonPool(JavaAccess<?> access) {
        boolean hasExecutor = access.getTarget().getFullName().endsWith("Executor)");
        return access.getTargetOwner().getName().startsWith("java.util.")
                && access.getName().matches(".*Async|delayedExecutor|commonPool|parallel.*")
                && !hasExecutor;
    }

    @Test
    void theLibraryNeitherExitsNorPrints() {
        noClasses()
                .that(resideInAnyPackage(
                        "io.dunlin.vxlan..",
                        "io.dunlin.cluster..",
                        "io.dunlin.daemon..",
                        "io.dunlin.runners..",
                        "io.dunlin.docker..",
                        "io.dunlin.engine..",
                        "io.dunlin.gossip..",
                        "io.dunlin.grpc..",
                        "io.dunlin.ipam..",
                        "io.dunlin.ipsec..",
                        "io.dunlin.kubernetes..",
                        "io.dunlin.lb..",
                        "io.dunlin.links..",
                        "io.dunlin.common..",
                        "io.dunlin.metrics..",
                        "io.dunlin.netty..",
                        "io.dunlin.nio..",
                        "io.dunlin.node..",
                        "io.dunlin.overlay..",
                        "io.dunlin.swarm..",
                        "io.dunlin.tcp.."))
                .should()
                .callMethod(System.class, "exit", int.class)
                .orShould()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .check(CLASSES);
    }

    @Test
    void whatIsLoggedIsMadePrintable() {
        noClasses()
                .that(not(resideInAPackage("io.dunlin.common.log")))
                .and(not(nameMatching(".*\\.RaftLoggers")))
                .should()
                .dependOnClassesThat(resideInAPackage("org.slf4j.."))
                .check(CLASSES);
    }

    @Test
    void namesSayWhatAThingIs() {
        noClasses()
                .that(resideInAPackage("io.dunlin.."))
                .and(not(nameMatching("io\\.dunlin\\.cluster\\.manager\\.Manager"))) // Docker's term
                .should()
                .haveNameMatching(".*(Util|Utils|Helper|Manager|Impl)|.*\\.(Abstract|Base)[A-Z].*")
                .check(CLASSES);
    }
}
