package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests JVMs that all have the same inner address, which their hosts translate, as on Docker's default bridge. */
@Tag("slow")
class MappedPortsNamespaceTest {
    private static final String INNER = "172.17.0.2";

    @RegisterExtension
    final Lab lab = new Lab();

    private Host first;
    private Host web;

    @BeforeEach
    void createHosts() {
        Lab.assumeNamespaces("nft");
        first = host("first");
        web = host("web");
    }

    @Test
    void jvmsThatAdvertiseTheirHostsDoNotNeedTheFirst() {
        Child founder = ready(first, bothSeeds() + ",advertise=" + first.address());
        ready(web, bothSeeds() + ",advertise=" + web.address());
        founder.kill();

        Host api = host("api");
        assertReaches(ready(api, bothSeeds() + ",advertise=" + api.address()), "web");
    }

    @Test
    void aSeedThatDoesNotAdvertiseItsHostIsToldTo() {
        ready(first, "");
        Child seed = start(web, bothSeeds());

        assertThat(seed.awaitExit()).isEqualTo(1);
        assertThat(seed.output()).contains("set advertise", "here to " + web.address());
    }

    @Test
    void aJvmThatIsNoSeedWorksThroughTheFirst() {
        ready(first, "");

        assertReaches(ready(web, ",join=" + first.address()), "first");
    }

    private String bothSeeds() {
        return ",join=" + first.address() + ",join=" + web.address();
    }

    private Host host(String name) {
        Host host = lab.namespaceHost(name);
        lab.namespaces().ip(name, "address", "add", INNER + "/32", "dev", "u0");
        String rules = """
                table ip mapped {
                    chain arriving { type nat hook prerouting priority -100; dnat to %s; }
                    chain leaving { type nat hook postrouting priority 100; oifname u0 snat to %s; }
                }
                """.formatted(INNER, host.address());
        lab.namespaces()
                .run(name, "nft", "-f", host.write("rules", rules).toString())
                .orFail();
        return host;
    }

    private static Child start(Host host, String options) {
        return host.java(Puppet.class, "listen-everywhere")
                .agent("name=" + host.name() + ",address=" + INNER + ",encrypted,key-file="
                        + host.write("key", StartFailureTest.KEY) + options)
                .start();
    }

    private static Child ready(Host host, String options) {
        Child jvm = start(host, options);
        jvm.awaitLine("ready as ");
        return jvm;
    }

    private static void assertReaches(Child jvm, String name) {
        jvm.send("call " + name);
        assertThat(jvm.awaitValue("call " + name + " -> ")).isEqualTo(name);
    }
}
