package io.dunlin.agent.patch.netty;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The module {@code interop} tests real releases of Netty. These are the classes that cannot be patched. */
class NettyPatchesTest {
    private final List<String> warnings = new ArrayList<>();
    private final ClassLoader application = new ClassLoader() {};

    @Test
    void anUnknownTransportIsLeftAloneWithAWarning() {
        assertThat(loadEmptyClass(application, "com/example/shaded/channel/epoll/Epoll"))
                .isNull();

        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("com.example.shaded.channel.epoll.Epoll cannot be patched", "use NIO");
    }

    @Test
    void anUnknownDnsClientIsLeftAloneWithAWarning() {
        assertThat(loadEmptyClass(application, "io/netty/resolver/dns/DnsNameResolver"))
                .isNull();

        assertThat(warnings).singleElement().asString().contains("method doResolve is missing", "the JDK's resolver");
    }

    @Test
    void otherClassesAndTheNodesOwnAreIgnored() {
        assertThat(loadEmptyClass(application, "io/netty/channel/epoll/EpollMode"))
                .isNull();
        assertThat(loadEmptyClass(NettyPatches.class.getClassLoader(), "io/netty/channel/epoll/Epoll"))
                .isNull();

        assertThat(warnings).isEmpty();
    }

    private byte @Nullable [] loadEmptyClass(ClassLoader loader, String name) {
        byte[] empty = ClassFile.of().build(ClassDesc.ofInternalName(name), _ -> {});
        return new NettyPatches.Transformer(warnings::add, false).transform(loader, name, null, null, empty);
    }
}
