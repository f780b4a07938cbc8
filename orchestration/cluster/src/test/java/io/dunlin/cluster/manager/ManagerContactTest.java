package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import org.junit.jupiter.api.Test;

/** Checks for how long a restarted node considers that it may be a clone. */
class ManagerContactTest {
    private long now;
    private final Host host = new Host(Clock.systemUTC(), () -> now, _ -> {}, new SecureRandom());
    private final ManagerContact contact = new ManagerContact(host, true);

    @Test
    void theProbationBeginsWithTheFirstResponseAndOutlastsDisplacedPolls() {
        now += ManagerContact.PROBATION.toNanos();
        contact.established();
        contact.failed(new IOException("the poll was canceled"));
        now += ManagerContact.PROBATION.toNanos() - 1;
        contact.established();
        assertThat(contact.mayBeClone()).isTrue();
        now += 2;
        assertThat(contact.mayBeClone()).isFalse();
    }

    @Test
    void aNodeThatReachesNoManagerIsNotHeldUp() {
        contact.failed(new IOException("connection refused"));
        assertThat(contact.mayBeClone()).isFalse();

        var unanswered = new ManagerContact(host, true);
        now += ManagerContact.GRACE.toNanos();
        assertThat(unanswered.mayBeClone()).isFalse();
    }

    @Test
    void theVerdictOutlastsTheProbation() {
        contact.onRejected(new RejectedException(RejectionCode.CLONE, "node n is the clone"));
        now += ManagerContact.GRACE.toNanos();
        assertThat(contact.isClone()).isTrue();
        assertThat(contact.mayBeClone()).isTrue();
    }
}
