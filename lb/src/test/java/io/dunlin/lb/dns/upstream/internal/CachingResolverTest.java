package io.dunlin.lb.dns.upstream.internal;

import static io.dunlin.lb.dns.upstream.internal.FakeServers.response;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.dns.internal.Rcode;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

class CachingResolverTest {
    private static final InetSocketAddress SERVER =
            new InetSocketAddress(IpAddress.parse("192.0.2.1").toInetAddress(), 53);
    private static final InetSocketAddress OTHER =
            new InetSocketAddress(IpAddress.parse("192.0.2.2").toInetAddress(), 53);
    private static final int TTL = 100;
    private static final String QUIET = "quiet";
    private static final String GREEDY = "greedy";

    private final FakeServers servers = new FakeServers();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private UpstreamConfig config =
            UpstreamConfig.of(List.of()).servers(List.of(SERVER)).timeout(Duration.ofSeconds(5));
    private List<String> domains = List.of();
    private CachingResolver resolver;

    @BeforeEach
    void setUp() {
        var upstreams = new Upstreams(() -> config, _ -> false, servers, new Random(1), () -> servers.nowNanos);
        resolver = new CachingResolver(upstreams, new SearchDomains(upstreams, () -> domains), (network, task) -> {
            assertThat(network).isEqualTo(QUIET);
            background.add(task);
        });
        servers.put(SERVER, sent -> List.of(addresses(sent, TTL, 1)));
    }

    private static Message message(byte[] bytes) {
        try {
            return new Message(bytes);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static Name name(String text) {
        try {
            return Name.fromString(text);
        } catch (TextParseException e) {
            throw new AssertionError(e);
        }
    }

    private static Message query(String name) {
        return Message.newQuery(Record.newRecord(name(name), Type.A, DClass.IN));
    }

    private static Message answerTo(byte[] sent) {
        Message query = message(sent);
        var answer = new Message(query.getHeader().getID());
        answer.getHeader().setFlag(Flags.QR);
        answer.addRecord(query.getQuestion(), Section.QUESTION);
        return answer;
    }

    private static byte[] addresses(byte[] sent, int ttl, int count) {
        Message answer = answerTo(sent);
        for (int i = 1; i <= count; i++) {
            InetAddress address = IpAddress.ofIpv4(0xc000_0200 + i).toInetAddress();
            answer.addRecord(new ARecord(answer.getQuestion().getName(), DClass.IN, ttl, address), Section.ANSWER);
        }
        return answer.toWire();
    }

    private static byte[] nothing(byte[] sent, int rcode, int ttl, int minimum) {
        Message answer = answerTo(sent);
        answer.getHeader().setRcode(rcode);
        answer.addRecord(
                new SOARecord(name("test."), DClass.IN, ttl, name("ns.test."), name("me.test."), 1, 1, 1, 1, minimum),
                Section.AUTHORITY);
        return answer.toWire();
    }

    private Message ask(Message query) {
        Message answer = message(Objects.requireNonNull(resolver.resolve(QUIET, query.toWire(), false)));
        assertThat(answer.getHeader().getID()).isEqualTo(query.getHeader().getID());
        assertThat(answer.getQuestion().getName().toString())
                .isEqualTo(query.getQuestion().getName().toString());
        return answer;
    }

    private static long ttl(Message answer) {
        return answer.getSection(Section.ANSWER).getFirst().getTTL();
    }

    private void advanceTime(long seconds) {
        servers.nowNanos += Duration.ofSeconds(seconds).toNanos();
    }

    private void runBackground() {
        List<Runnable> all = List.copyOf(background);
        background.clear();
        all.forEach(Runnable::run);
    }

    @Test
    void aRefreshIsNotAffectedByTheReuseOfTheQuerysArray() {
        for (int i = 0; i < CachingResolver.PREFETCH_MIN_HITS; i++) {
            ask(query("a.test."));
        }
        advanceTime(91);
        ask(query("other.test."));
        byte[] buffer = query("a.test.").toWire();
        assertThat(resolver.cached(QUIET, buffer, false)).isNotNull();
        System.arraycopy(query("b.test.").toWire(), 0, buffer, 0, buffer.length);
        servers.put(SERVER, sent -> {
            assertThat(message(sent).getQuestion().getName()).hasToString("a.test.");
            return List.of(addresses(sent, TTL, 1));
        });
        runBackground();
        assertThat(ttl(ask(query("a.test.")))).isEqualTo(TTL);
    }

    @Test
    void cachesAnAnswerUntilItsTtlExpires() {
        assertThat(ttl(ask(query("www.test.")))).isEqualTo(TTL);
        advanceTime(60);
        assertThat(ttl(ask(query("WWW.Test.")))).as("in the asker's spelling").isEqualTo(TTL - 60);
        assertThat(servers.asked).hasSize(1);
        advanceTime(40);
        assertThat(ttl(ask(query("www.test.")))).isEqualTo(TTL);
        assertThat(servers.asked).hasSize(2);
    }

    @Test
    void cachesDifferentQuestionsSeparately() {
        ask(query("www.test."));
        Message noCheck = query("www.test.");
        noCheck.getHeader().setFlag(Flags.CD);
        Message signed = query("www.test.");
        signed.addRecord(new OPTRecord(1232, 0, 0, ExtendedFlags.DO), Section.ADDITIONAL);
        Message ipv6 = Message.newQuery(Record.newRecord(name("www.test."), Type.AAAA, DClass.IN));
        for (Message query : List.of(noCheck, signed, ipv6, query("ww.test."))) {
            int before = servers.asked.size();
            resolver.resolve(QUIET, query.toWire(), false);
            assertThat(servers.asked).hasSize(before + 1);
        }
        Message near = query("www.test.");
        near.addRecord(
                new OPTRecord(1232, 0, 0, 0, List.of(new ClientSubnetOption(32, SERVER.getAddress()))),
                Section.ADDITIONAL);
        for (int i = 0; i < 2; i++) {
            resolver.resolve(QUIET, near.toWire(), false);
        }
        assertThat(servers.asked).as("for one network alone").hasSize(7);
    }

    @Test
    void ednsAndTruncationFollowEachClientsQuery() {
        servers.put(SERVER, sent -> List.of(addresses(sent, TTL, 60)));
        Message modern = query("many.test.");
        modern.addRecord(new OPTRecord(4096, 0, 0), Section.ADDITIONAL);
        ask(modern);
        Message again = ask(modern);
        assertThat(again.getOPT()).isNotNull();
        assertThat(again.getSection(Section.ANSWER)).hasSize(60);
        Message old = ask(query("many.test."));
        assertThat(old.getOPT()).isNull();
        assertThat(old.getHeader().getFlag(Flags.TC)).as("more than 512 bytes").isTrue();
        byte[] stream = Objects.requireNonNull(
                resolver.resolve(QUIET, query("many.test.").toWire(), true));
        assertThat(message(stream).getSection(Section.ANSWER)).hasSize(60);
        assertThat(servers.asked).hasSize(1);
    }

    /** See RFC 2308 sections 3 and 5. */
    @Test
    void cachesANegativeAnswerAccordingToItsSoa() {
        for (int rcode : new int[] {Rcode.NXDOMAIN, Rcode.NOERROR}) {
            servers.asked.clear();
            servers.put(SERVER, sent -> List.of(nothing(sent, rcode, 50, 20)));
            Message query = query("no-" + rcode + ".test.");
            assertThat(ask(query).getRcode()).isEqualTo(rcode);
            advanceTime(15);
            Message again = ask(query);
            assertThat(again.getRcode()).isEqualTo(rcode);
            assertThat(again.getSection(Section.AUTHORITY).getFirst().getTTL()).isEqualTo(5);
            advanceTime(5);
            ask(query);
            assertThat(servers.asked).hasSize(2);
        }
        servers.asked.clear();
        servers.put(SERVER, sent -> List.of(response(sent, Rcode.NXDOMAIN)));
        ask(query("without-authority.test."));
        ask(query("without-authority.test."));
        assertThat(servers.asked).hasSize(2);
    }

    @Test
    void doesNotCacheFailuresOrUncacheableAnswers() {
        for (int rcode : new int[] {Rcode.SERVFAIL, Rcode.REFUSED}) {
            servers.put(SERVER, sent -> List.of(response(sent, rcode)));
            ask(query("www.test."));
        }
        servers.put(SERVER, sent -> List.of(addresses(sent, 0, 1)));
        ask(query("www.test."));
        ask(query("www.test."));
        assertThat(servers.asked).hasSize(4);
    }

    @Test
    void refreshesAPopularAnswerBeforeItExpires() {
        ask(query("seldom.test."));
        for (int i = 0; i < CachingResolver.PREFETCH_MIN_HITS; i++) {
            ask(query("often.test."));
        }
        advanceTime(91);
        assertThat(resolver.cached(QUIET, query("often.test.").toWire(), false))
                .as("after a look at the host")
                .isNull();
        assertThat(ttl(ask(query("often.test.")))).isEqualTo(9);
        ask(query("often.test."));
        ask(query("seldom.test."));
        assertThat(background).hasSize(1);
        assertThat(servers.asked).hasSize(2);
        runBackground();
        assertThat(servers.asked).hasSize(3);
        assertThat(ttl(ask(query("often.test.")))).isEqualTo(TTL);
    }

    @Test
    void servesAStaleAnswerWhileNoServerResponds() {
        ask(query("www.test."));
        servers.put(SERVER, _ -> List.of());
        advanceTime(3600);
        long before = servers.nowNanos;
        assertThat(ttl(ask(query("www.test.")))).isEqualTo(30);
        assertThat(servers.nowNanos - before).isLessThanOrEqualTo(CachingResolver.STALE_TIMEOUT_NANOS);
        before = servers.nowNanos;
        assertThat(ttl(ask(query("www.test.")))).isEqualTo(30);
        assertThat(resolver.cached(QUIET, query("www.test.").toWire(), false)).isNotNull();
        assertThat(servers.nowNanos).as("without waiting").isEqualTo(before);
        runBackground();
        assertThat(background).isEmpty();

        servers.put(SERVER, sent -> List.of(addresses(sent, TTL, 1)));
        advanceTime(31);
        assertThat(ttl(ask(query("www.test.")))).isEqualTo(TTL);
        servers.put(SERVER, sent -> List.of(response(sent, Rcode.SERVFAIL)));
        advanceTime(TTL);
        assertThat(ttl(ask(query("www.test."))))
                .as("of a server that knows nobody")
                .isEqualTo(30);
        advanceTime(AnswerCache.STALE.toSeconds() + TTL);
        assertThat(ask(query("www.test.")).getRcode()).isEqualTo(Rcode.SERVFAIL);
    }

    @Test
    void clearsTheCacheWhenTheHostsServersChange() {
        ask(query("www.test."));
        servers.put(OTHER, sent -> List.of(addresses(sent, 7, 1)));
        config = config.servers(List.of(OTHER));
        assertThat(ttl(message(Objects.requireNonNull(
                        resolver.cached(QUIET, query("www.test.").toWire(), false)))))
                .as("for a second at most")
                .isEqualTo(TTL);
        advanceTime(1);
        assertThat(resolver.cached(QUIET, query("www.test.").toWire(), false)).isNull();
        assertThat(ttl(ask(query("www.test.")))).isEqualTo(7);
    }

    /** With ndots:0, musl's name_from_dns_search queries a short name as it is and never tries the search domains. */
    @Test
    void shortNamesAreFoundInTheHostsSearchDomains() {
        domains = List.of("no.test", "corp.test");
        servers.put(SERVER, sent -> {
            Name asked = message(sent).getQuestion().getName();
            if (!asked.equals(name("intranet.corp.test."))) {
                return List.of(nothing(sent, Rcode.NXDOMAIN, 50, 50));
            }
            Message answer = answerTo(sent);
            answer.addRecord(new CNAMERecord(asked, DClass.IN, 40, name("host.corp.test.")), Section.ANSWER);
            answer.addRecord(new ARecord(name("host.corp.test."), DClass.IN, 30, SERVER.getAddress()), Section.ANSWER);
            return List.of(answer.toWire());
        });
        for (int i = 0; i < 2; i++) {
            assertThat(ask(query("intranet.")).getSection(Section.ANSWER))
                    .map(Record::toString)
                    .map(text -> text.replaceAll("\\s+", " "))
                    .containsExactly(
                            "intranet. 30 IN CNAME intranet.corp.test.",
                            "intranet.corp.test. 40 IN CNAME host.corp.test.",
                            "host.corp.test. 30 IN A 192.0.2.1");
        }
        assertThat(servers.asked).hasSize(3);
        assertThat(ask(query("nowhere.")).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(ask(query("a.b.")).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(servers.asked).hasSize(3 + 3 + 1);
    }

    @Test
    void aFloodOfNamesStaysWithinTheCacheLimit() {
        var cache = new AnswerCache(() -> servers.nowNanos);
        IntStream.range(0, 40_000).forEach(i -> {
            byte[] query = query("name-" + i + ".test.").toWire();
            cache.put(
                    QUIET,
                    Objects.requireNonNull(CacheKey.of(query)),
                    Objects.requireNonNull(CachedAnswer.of(addresses(query, TTL, 1), servers.nowNanos)));
        });
        assertThat(cache.size()).isBetween(5_000L, 20_000L);
    }

    /** Caches names with large answers, reads each several times, and returns their keys. */
    private static List<CacheKey> fill(AnswerCache cache, String network, int names, int reads) {
        var answer = Objects.requireNonNull(
                CachedAnswer.of(addresses(query("a.test.").toWire(), TTL, 100), 0));
        var keys = new ArrayList<CacheKey>();
        for (int i = 0; i < names; i++) {
            CacheKey key = Objects.requireNonNull(
                    CacheKey.of(query(i + "." + network + ".").toWire()));
            cache.put(network, key, answer);
            IntStream.range(0, reads).forEach(_ -> cache.get(key));
            keys.add(key);
        }
        return keys;
    }

    @Test
    void aNetworkThatRepeatsManyNamesEvictsOnlyItsOwn() {
        var cache = new AnswerCache(() -> 0);
        List<CacheKey> quiet = fill(cache, QUIET, 200, 0);
        List<CacheKey> greedy = fill(cache, GREEDY, 8000, 4);

        assertThat(quiet).allMatch(key -> cache.get(key) != null);
        assertThat(greedy).filteredOn(key -> cache.get(key) != null).hasSizeBetween(1000, 4000);
    }

    @Test
    void aFloodOfUniqueNamesSparesThePopularOnesOfItsNetwork() {
        var cache = new AnswerCache(() -> 0);
        byte[] query = query("popular.test.").toWire();
        CacheKey popular = Objects.requireNonNull(CacheKey.of(query));
        cache.put(GREEDY, popular, Objects.requireNonNull(CachedAnswer.of(addresses(query, TTL, 1), 0)));
        fill(cache, GREEDY, 500, 0);
        IntStream.range(0, 100).forEach(_ -> cache.get(popular));
        fill(cache, GREEDY, 8000, 0);

        assertThat(cache.get(popular)).isNotNull();
    }

    @Test
    void theNamesOfManyEarlierNetworksMakeRoomForANewOne() {
        var cache = new AnswerCache(() -> 0);
        IntStream.range(0, 300).forEach(job -> fill(cache, "job" + job, 10, 0));

        assertThat(fill(cache, QUIET, 200, 4))
                .filteredOn(key -> cache.get(key) != null)
                .hasSizeGreaterThan(50);
    }

    @Test
    void anotherNetworksUnansweredQueryCausesNoStaleAnswer() {
        ask(query("www.test."));
        advanceTime(TTL + 1);
        servers.put(SERVER, _ -> List.of());
        assertThat(resolver.resolve(GREEDY, query("silent.test.").toWire(), false))
                .isNull();
        servers.put(SERVER, sent -> List.of(addresses(sent, TTL, 1)));

        assertThat(ttl(ask(query("www.test.")))).isEqualTo(TTL);
    }

    @Test
    @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aQueryDoesNotWaitForTheSameQueryOfAnotherNetwork() {
        var answers = new ArrayList<Message>();
        servers.put(SERVER, _ -> {
            servers.put(SERVER, sent -> List.of(addresses(sent, TTL, 1)));
            answers.add(ask(query("www.test.")));
            return List.of();
        });
        var _ = resolver.resolve(GREEDY, query("www.test.").toWire(), false);

        assertThat(answers).extracting(CachingResolverTest::ttl).containsExactly((long) TTL);
    }

    @Test
    void doesNotCacheMalformedAnswers() {
        byte[] query = query("www.test.").toWire();
        byte[] whole = addresses(query, TTL, 3);
        for (int length = query.length; length < whole.length; length++) {
            assertThat(CachedAnswer.of(Arrays.copyOf(whole, length), 0)).isNull();
        }
        assertThat(CachedAnswer.of(Arrays.copyOf(whole, whole.length + 1), 0)).isNull();
    }
}
