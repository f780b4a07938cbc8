package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.node.AccessRule.Kind;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the syntax of rules, and the value types that hold them. */
class AccessRuleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            API                         | api                       | SERVICE  | api             | 0   | 0    | 0
            service=api:5432/TCP        | api:5432/tcp              | SERVICE  | api             | 6   | 5432 | 5432
            db:80-80                    | db:80                     | SERVICE  | db              | 0   | 80   | 80
            service=Outside             | service=outside           | SERVICE  | outside         | 0   | 0    | 0
            service=10.0.0.1:1          | service=10.0.0.1:1        | SERVICE  | 10.0.0.1        | 0   | 1    | 1
            endpoint=Web.1/icmp         | endpoint=web.1/icmp       | ENDPOINT | web.1           | 1   | 0    | 0
            label=Team=Ops:1-65535      | label=Team=Ops:1-65535    | LABEL    | Team=Ops        | 0   | 1    | 65535
            label=a.io/name=x=y/udp     | label=a.io/name=x=y/udp   | LABEL    | a.io/name=x=y   | 17  | 0    | 0
            label=canary=               | label=canary=             | LABEL    | canary=         | 0   | 0    | 0
            subnet=10.0.1.0/24:53/udp   | 10.0.1.0/24:53/udp        | SUBNET   | ''              | 17  | 53   | 53
            10.0.1.5/sctp               | 10.0.1.5/32/sctp          | SUBNET   | ''              | 132 | 0    | 0
            10.0.1.5:80                 | 10.0.1.5/32:80            | SUBNET   | ''              | 0   | 80   | 80
            [fd00::/64]/tcp             | fd00::/64/tcp             | SUBNET   | ''              | 6   | 0    | 0
            fd00::/64:443               | [fd00::/64]:443           | SUBNET   | ''              | 0   | 443  | 443
            [fd00::1]:443               | [fd00::1/128]:443         | SUBNET   | ''              | 0   | 443  | 443
            ::/0                        | ::/0                      | SUBNET   | ''              | 0   | 0    | 0
            OUTSIDE:443                 | outside:443               | OUTSIDE  | ''              | 0   | 443  | 443
            """)
    void aRuleHasOneCanonicalForm(
            String text, String canonical, Kind kind, String name, int protocol, int first, int last) {
        AccessRule rule = AccessRule.parse(text);
        assertThat(rule).hasToString(canonical).isEqualTo(AccessRule.parse(canonical));
        assertThat(List.of(rule.kind(), rule.name(), rule.protocol(), rule.firstPort(), rule.lastPort()))
                .isEqualTo(List.of(kind, name, protocol, first, last));
        assertThat(rule.subnet().isPresent()).isEqualTo(kind == Kind.SUBNET);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                  | expected one rule
            api,web             | without spaces or commas
            api :80             | without spaces or commas
            5432                | expected a source before the port
            :80                 | expected a source before the port
            host=db             | unknown source "host="
            service=            | invalid service name
            endpoint=-x         | invalid endpoint name
            label=team          | expected label=KEY=VALUE
            label==ops          | expected label=KEY=VALUE
            label=image=a:b     | unexpected ":b"
            api:                | unexpected ":"
            api:0               | port 0 is out of range
            api:65536           | port 65536 is out of range
            api:90-80           | expected the lower port first
            api:80/tpc          | unknown protocol "tpc"
            api:8/icmp          | ICMP has no ports
            api/tcp:80          | unexpected "/tcp:80"
            10.0.1.5/24         | did you mean 10.0.1.0/24
            10.0.1              | 10.0.1
            fd00::1:80          | with a prefix length or in brackets
            [fd00::/64:80       | expected a closing bracket
            """)
    void anInvalidRuleIsRejectedWithTheRemedy(String text, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AccessRule.parse(text))
                .withMessageStartingWith("invalid rule \"" + text + "\": ")
                .withMessageContaining(message);
    }

    @Test
    void theLengthOfARuleIsLimited() {
        String longest = "label=k=" + "v".repeat(AccessRule.MAX_LENGTH - 8);
        assertThat(AccessRule.parse(longest)).hasToString(longest);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AccessRule.parse(longest + "v"))
                .withMessageEndingWith("has 256 characters: expected at most 255");
    }

    @Test
    void aPolicyDropsDuplicatesAndLimitsItsRules() {
        assertThat(AccessPolicy.allowFrom("web", "API:1", "service=api:1")).hasToString("allow from web,api:1");
        assertThat(AccessPolicy.OPEN.audit()).isEqualTo(AccessPolicy.OPEN);
        assertThat(AccessPolicy.allowFrom("web").audit()).isNotEqualTo(AccessPolicy.allowFrom("web"));
        String[] tooMany = IntStream.rangeClosed(1, AccessPolicy.MAX_RULES + 1)
                .mapToObj(port -> "api:" + port)
                .toArray(String[]::new);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AccessPolicy.allowFrom(tooMany))
                .withMessageContaining("1025 rules: expected at most 1024");
    }

    @Test
    void anEmptyListOfCallersAdmitsNobody() {
        assertThat(AccessPolicy.allowFrom()).isEqualTo(AccessPolicy.CLOSED).hasToString("allow from nobody");
        assertThat(ServiceSpec.named("db").allowFrom().policy().isOpen()).isFalse();
        assertThat(AccessPolicy.allowFrom("Nobody", "api")).isEqualTo(AccessPolicy.allowFrom("api"));
        assertThat(AccessRule.parse("service=nobody:80")).hasToString("service=nobody:80");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AccessRule.parse("nobody:80"))
                .withMessageContaining("service=nobody");
    }

    @Test
    void addingRulesToASpecificationKeepsItsMode() {
        RestrictedServiceSpec db =
                ServiceSpec.named("db").allowFrom("api").audit().allowFrom("outside");
        assertThat(db.spec()).isEqualTo(ServiceSpec.named("db"));
        assertThat(db.policy())
                .isEqualTo(AccessPolicy.allowFrom("api", "outside").audit());
    }
}
