package io.dunlin.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.gossip.transport.HostPort;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpProxyTest {
    @ParameterizedTest
    @CsvSource({
        "http://proxy.test:3128/, http://proxy.test:3128,",
        "proxy.test, http://proxy.test:80,",
        "HTTP://[fd00::1]:8080, http://[fd00::1]:8080,",
        "http://a:b+c@d@proxy.test:1, http://proxy.test:1, Basic YTpiK2NAZA==",
        "a@proxy.test:1, http://proxy.test:1, Basic YTo="
    })
    void parsesAUrlAndPrintsItWithoutCredentials(String url, String printed, String authorization) {
        HttpProxy proxy = HttpProxy.parse(url, "");
        assertThat(proxy).hasToString(printed).isEqualTo(HttpProxy.parse(url, ""));
        assertThat(proxy.authorization()).isEqualTo(authorization);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"socks5://u:secret@h:1", "https://u:secret@h", "http://u:secret", "u:secret%@h", "u:secret@"})
    void anErrorDoesNotQuoteTheUrl(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpProxy.parse(url, ""))
                .withMessageContaining("expected http://")
                .withMessageNotContaining("secret")
                .withNoCause();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        *                     | a.test:1        | false
        other, Example.test   | a.example.TEST  | false
        .example.test         | example.test    | false
        *.example.test        | a.example.test  | false
        example.test          | badexample.test | true
        example.test:443      | example.test:1  | true
        example.test:443      | example.test    | false
        10.0.0.0/9            | 10.127.0.1      | false
        10.0.0.0/9            | 10.128.0.1      | true
        0.0.0.0/0             | [::2]           | true
        fd00::/8              | [fd12::1]       | false
        fd00:0::1             | [fd00::1]       | false
        0.1                   | 10.0.0.1        | true
        other                 | 127.0.0.2       | false
        other                 | [::1]           | false
        other                 | LocalHost       | false
        <local> 10.0.0.0/x /  | 10.0.0.1        | true
        """)
    void followsNoProxy(String noProxy, String target, boolean isServed) {
        assertThat(HttpProxy.parse("proxy.test", noProxy).serves(HostPort.parse(target, 443)))
                .isEqualTo(isServed);
    }

    @Test
    void readsTheEnvironmentAndIgnoresWhatItCannotUse() {
        assertThat(HttpProxy.fromEnvironment(Map.of("HTTP_PROXY", "a.test"))).isEmpty();
        assertThat(HttpProxy.fromEnvironment(Map.of("HTTPS_PROXY", "socks5://a.test")))
                .isEmpty();
        assertThat(HttpProxy.fromEnvironment(Map.of("HTTPS_PROXY", "a.test", "https_proxy", "b.test", "no_proxy", "c")))
                .contains(HttpProxy.parse("a.test", "c"));
    }

    @Test
    void readsTheSystemPropertiesOfTheJdk() {
        var properties = new Properties();
        assertThat(HttpProxy.fromProperties(properties)).isEmpty();
        properties.setProperty("https.proxyHost", "a.test");
        properties.setProperty("http.nonProxyHosts", "*.inside.test|10.*");

        HttpProxy proxy = HttpProxy.fromProperties(properties).orElseThrow();
        assertThat(proxy).hasToString("http://a.test:443");
        assertThat(List.of("db.inside.test", "10.1.2.3", "100.1.2.3", "outside.test"))
                .filteredOn(host -> proxy.serves(HostPort.parse(host, 443)))
                .containsExactly("100.1.2.3", "outside.test");

        properties.setProperty("https.proxyPort", "3128");
        assertThat(HttpProxy.fromProperties(properties).orElseThrow()).hasToString("http://a.test:3128");
        properties.setProperty("https.proxyPort", "proxy");
        assertThat(HttpProxy.fromProperties(properties)).isEmpty();
    }
}
