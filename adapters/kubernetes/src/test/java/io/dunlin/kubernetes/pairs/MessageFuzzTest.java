package io.dunlin.kubernetes.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.net.ProtocolException;
import java.util.Optional;

class MessageFuzzTest {
    @FuzzTest
    void offersAndProofsSurviveARoundTripAndOtherBytesThrowNothingElse(byte[] bytes) throws ProtocolException {
        Optional<Message> message;
        try {
            message = Message.decode(bytes);
        } catch (ProtocolException e) {
            assertThat(e).hasMessageFindingMatch("truncated|too old");
            return;
        }
        if (message.orElse(null) instanceof Message.Offer offer && offer.ports().size() <= Message.MAX_PORTS) {
            assertThat(Message.decode(Message.encode(offer))).contains(offer);
        }
        if (message.orElse(null) instanceof Message.Claim || message.orElse(null) instanceof Message.Verdict) {
            assertThat(Message.decode(Message.encode(message.orElseThrow()))).isEqualTo(message);
        }
    }
}
