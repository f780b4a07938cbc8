package io.dunlin.interop.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SocketApisNamespaceTest {
    /** The columns are the destinations 0.0.0.0, 127.0.0.1, 127.0.0.2 and the overlay address. Exceptions are abbreviated. */
    private static final String TABLE = """
            unbound to a listener on 0.0.0.0: ok ok ok ok
            0.0.0.0 to a listener on 0.0.0.0: ok ok ok ok
            127.0.0.1 to a listener on 0.0.0.0: ok ok ok Bind
            overlay to a listener on 0.0.0.0: ok ok ok ok
            unbound to a listener on 127.0.0.1: ok ok Connect Connect
            0.0.0.0 to a listener on 127.0.0.1: ok ok Connect Connect
            127.0.0.1 to a listener on 127.0.0.1: ok ok Connect Bind
            overlay to a listener on 127.0.0.1: ok ok Connect Connect
            unbound to a listener on overlay: Connect Connect Connect ok
            0.0.0.0 to a listener on overlay: Connect Connect Connect ok
            127.0.0.1 to a listener on overlay: Connect Connect Connect Bind
            overlay to a listener on overlay: Connect Connect Connect ok
            second listener: Bind
            with SO_REUSEPORT:\s""";

    @RegisterExtension
    final Lab lab = new Lab();

    @ParameterizedTest
    @CsvSource({"private=false, ok", "listen=overlay, Bind", "private, ok"})
    void allApisChooseTheSameNetwork(String mode, String sharedPort) {
        Host host = lab.namespaceHost("host");

        String output =
                host.java(ApiTable.class).agent(host.keyOption() + "," + mode).run();

        for (ApiTable.Api api : ApiTable.Api.values()) {
            assertThat(output.lines().filter(line -> line.startsWith(api + " ")))
                    .containsExactlyElementsOf((TABLE + sharedPort)
                            .lines()
                            .map(line -> api + " " + line)
                            .toList());
        }
    }
}
