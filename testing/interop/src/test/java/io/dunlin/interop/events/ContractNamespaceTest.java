package io.dunlin.interop.events;

import static io.dunlin.interop.events.Entrance.AGENT;
import static io.dunlin.interop.events.Entrance.DAEMON;
import static io.dunlin.interop.events.Entrance.NODE;
import static io.dunlin.interop.events.Entrance.OVERLAY;
import static io.dunlin.interop.events.Entrance.POD;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Lab;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Checks the part of the {@link Contract} that fits into a plain CI run. {@link LongContractNamespaceTest} has the rest. */
@Tag("slow")
@Timeout(600)
class ContractNamespaceTest {
    /** The pod has its own control plane, and the other four share one, so the pod has about half of the cases. */
    static final List<Contract> CASES = List.of(
            new Contract(Event.FULL_HEAP, POD),
            new Contract(Event.FULL_HEAP, AGENT),
            new Contract(Event.NO_DESCRIPTORS, POD),
            new Contract(Event.NO_THREADS, DAEMON),
            new Contract(Event.FULL_DISK, OVERLAY),
            new Contract(Event.PAUSE, NODE),
            new Contract(Event.LONG_PARTITION, POD),
            new Contract(Event.PEER_RESTARTS, DAEMON),
            new Contract(Event.PEER_IS_GONE, OVERLAY),
            new Contract(Event.WRONG_KEY, POD));

    @RegisterExtension
    final Lab lab = new Lab();

    @ParameterizedTest
    @FieldSource("CASES")
    void callsRecoverAndProblemsSayWhyTheyFail(Contract contract) throws Exception {
        contract.check(lab);
    }

    @ParameterizedTest
    @EnumSource
    void theRequiredSettingsExposeNothingToAStranger(Entrance entrance) throws Exception {
        assertThat(Exposure.of(lab, new Cluster(lab, entrance))).isEmpty();
    }

    /** Shows that the previous test can fail. */
    @Test
    void theOptOutsExposeEverything() throws Exception {
        assertThat(Exposure.of(lab, Cluster.unprotected(lab))).containsExactly(Exposure.values());
    }
}
