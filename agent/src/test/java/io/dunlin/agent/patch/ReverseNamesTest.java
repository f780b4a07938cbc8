package io.dunlin.agent.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.dns.internal.DnsHeader;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ReverseNamesTest {
    @Test
    void readsEveryNameOfAResponse() throws UnknownHostException {
        byte[] query = ReverseNames.query(InetAddress.getByName("10.1.0.200"));
        assertThat(new String(query, ISO_8859_1)).contains("\003200\0010\0011\00210\007in-addr\004arpa\0");
        var response = ByteBuffer.allocate(512).put(query).putChar(DnsHeader.ANSWERS, (char) 2);
        for (String name : new String[] {"\001a\015dunlin-strict\004shop\0", "\001a\003web\004shop\0"}) {
            response.putChar((char) 0xc00c).putInt(0x000c_0001).putInt(30).putChar((char) name.length());
            response.put(name.getBytes(ISO_8859_1));
        }

        assertThat(ReverseNames.names(Arrays.copyOf(response.array(), response.position())))
                .containsExactly("a.dunlin-strict.shop", "a.web.shop")
                .filteredOn(ReverseNames::isOfMemberService)
                .hasSize(1);
    }

    @Test
    void anIpv6AddressHasALabelForEachDigit() throws UnknownHostException {
        assertThat(new String(ReverseNames.query(InetAddress.getByName("fd00::1a")), ISO_8859_1))
                .contains("\001a\0011\0010", "\001d\001f\003ip6\004arpa\0");
    }
}
