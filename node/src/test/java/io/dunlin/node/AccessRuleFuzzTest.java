package io.dunlin.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.PolicyRecord;

/** Parses arbitrary bytes as a rule and as a gossiped policy. Whatever is accepted must survive a round trip. */
class AccessRuleFuzzTest {
    @FuzzTest
    void anyBytesAreAcceptedOrRejectedCleanly(byte[] input) {
        PolicyRecord.decode(Bytes.wrap(input)).ifPresent(record -> {
            assertThat(PolicyRecord.decode(record.encode())).contains(record);
            assertThat(PolicyRecord.revisionOf(Bytes.wrap(input))).contains(record.revision());
        });
        AccessRule rule;
        try {
            rule = AccessRule.parse(new String(input, ISO_8859_1));
        } catch (IllegalArgumentException expected) {
            return;
        }
        AccessRule again = AccessRule.parse(rule.toString());
        assertThat(again).usingRecursiveComparison().isEqualTo(rule);
        assertThat(rule.toString()).doesNotContain(",", " ");
    }
}
