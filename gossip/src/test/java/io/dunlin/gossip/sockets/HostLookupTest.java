package io.dunlin.gossip.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HostLookupTest {
    private static List<String> spellings(String host, int seconds) {
        return LongStream.range(0, seconds)
                .mapToObj(second -> HostLookup.spelling(host, TimeUnit.SECONDS.toNanos(second)))
                .distinct()
                .toList();
    }

    @Test
    void aSpellingIsNotUsedAgainWhileTheJdkCachesIt() {
        assertThat(spellings("s-1.test", 32)).hasSize(32).allMatch("s-1.test"::equalsIgnoreCase);
    }

    @Test
    void aNameTakesFewEntriesOfTheCache() {
        assertThat(spellings("seeds.example.test", 1000)).hasSize(32);
        assertThat(spellings("db", 1000)).containsExactly("db", "dB", "Db", "DB");
    }

    @Test
    void anAddressIsLeftAlone() {
        assertThat(spellings("fe80::1%eth0", 32)).containsExactly("fe80::1%eth0");
    }
}
