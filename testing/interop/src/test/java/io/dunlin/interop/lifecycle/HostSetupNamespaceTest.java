package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class HostSetupNamespaceTest {
    private static final String UNWRITABLE = "/nonexistent";

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    void anOrdinaryUserNeedsNeitherAnAddressNorARuntimeDirectory() throws IOException {
        Host a = lab.namespaceHost("a");
        lab.namespaces().ip("a", "route", "add", "10.119.0.0/23", "dev", NamespaceLab.UNDERLAY);
        String name = "web-" + ProcessHandle.current().pid();
        Child web = a.java(Puppet.class, "listen")
                .agent("name=" + name + ",log=info,plaintext")
                .environment("XDG_RUNTIME_DIR", UNWRITABLE)
                .start();

        String address = web.awaitValue("ready as ");
        assertThat(address).as("the first subnet that the host has no route to").startsWith("10.59.");
        assertThat(web.output()).contains("without key-file", "join=" + a.address() + ":7946");
        assertThat(web.output()).doesNotContain("warning");
        Path socket = Path.of(web.awaitValue("control socket "));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket.getParent())))
                .isEqualTo("rwx------");
        assertThat(a.overlayNode("status", "--node", name)
                        .environment("XDG_RUNTIME_DIR", UNWRITABLE)
                        .run())
                .contains(address);

        assertThat(a.java(Puppet.class, "call " + name, "return")
                        .agent("plaintext,join=localhost")
                        .run())
                .contains("join=" + a.address() + ":46", "-> " + name);

        Host b = lab.namespaceHost("b");
        lab.namespaces().ip("b", "route", "add", "10.59.0.0/25", "dev", NamespaceLab.UNDERLAY);
        assertThat(b.java(Puppet.class, "call " + name, "return")
                        .agent("plaintext,join=" + a.address())
                        .run())
                .contains("overlaps the host's route to 10.59.0.0/25", "-> " + name);

        web.terminate();
        assertThat(socket).doesNotExist();
    }
}
