package io.dunlin.vxlan.io.linux.internal;

import static io.dunlin.vxlan.io.linux.internal.NetlinkRequest.NLM_F_CREATE;

import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Redirects the UDP and TCP traffic that programs in a network namespace send to one IPv4 address and port. It takes precedence over
 * the namespace's iptables rules. In the syntax of nft(8):
 *
 * <pre>
 * table ip NAME {
 *     flags owner
 *     chain output {
 *         type nat hook output priority -110
 *         ip saddr != TO ip daddr FROM udp dport FROM_PORT dnat to TO:TO_PORT
 *         ip saddr != TO ip daddr FROM tcp dport FROM_PORT dnat to TO:TO_PORT
 *     }
 * }
 * </pre>
 *
 * <p>Packets from the new address are exempt, so a proxy that listens there can reach the original destination. From Linux 5.12 on,
 * the kernel deletes the table when this process dies. On older kernels it stays until a redirect of the same name replaces it.
 * Thread-safe.
 */
public final class PortRedirect implements AutoCloseable {
    private static final int NETLINK_NETFILTER = 12;
    private static final int NLA_F_NESTED = 0x8000;
    private static final String CHAIN = "output";

    /**
     * The nftables chain priority. The chain must run before standard destination NAT (priority -100), because only the
     * first NAT rule that matches a connection takes effect.
     */
    private static final int PRIORITY = -110;

    // linux/netfilter.h and linux/netfilter/nf_tables.h
    private static final int NF_INET_LOCAL_OUT = 3;
    private static final int NFT_MSG_NEWTABLE = 0;
    private static final int NFT_MSG_DELTABLE = 2;
    private static final int NFT_MSG_NEWCHAIN = 3;
    private static final int NFT_MSG_NEWRULE = 6;
    private static final int NFT_MSG_DELRULE = 8;
    private static final int NFT_TABLE_F_OWNER = 2;
    private static final int NFT_REG_1 = 1;
    private static final int NFT_REG_2 = 2;
    private static final int NFT_PAYLOAD_NETWORK_HEADER = 1;
    private static final int NFT_PAYLOAD_TRANSPORT_HEADER = 2;
    private static final int NFT_CMP_EQ = 0;
    private static final int NFT_CMP_NEQ = 1;
    private static final int NFT_NAT_DNAT = 1;
    private static final int NFTA_TABLE_NAME = 1;
    private static final int NFTA_TABLE_FLAGS = 2;
    private static final int NFTA_CHAIN_TABLE = 1;
    private static final int NFTA_CHAIN_NAME = 3;
    private static final int NFTA_CHAIN_HOOK = 4;
    private static final int NFTA_CHAIN_TYPE = 7;
    private static final int NFTA_HOOK_HOOKNUM = 1;
    private static final int NFTA_HOOK_PRIORITY = 2;
    private static final int NFTA_RULE_TABLE = 1;
    private static final int NFTA_RULE_CHAIN = 2;
    private static final int NFTA_RULE_EXPRESSIONS = 4;
    private static final int NFTA_LIST_ELEM = 1;
    private static final int NFTA_EXPR_NAME = 1;
    private static final int NFTA_EXPR_DATA = 2;
    private static final int NFTA_DATA_VALUE = 1;
    private static final int NFTA_PAYLOAD_DREG = 1;
    private static final int NFTA_PAYLOAD_BASE = 2;
    private static final int NFTA_PAYLOAD_OFFSET = 3;
    private static final int NFTA_PAYLOAD_LEN = 4;
    private static final int NFTA_CMP_SREG = 1;
    private static final int NFTA_CMP_OP = 2;
    private static final int NFTA_CMP_DATA = 3;
    private static final int NFTA_IMMEDIATE_DREG = 1;
    private static final int NFTA_IMMEDIATE_DATA = 2;
    private static final int NFTA_NAT_TYPE = 1;
    private static final int NFTA_NAT_FAMILY = 2;
    private static final int NFTA_NAT_REG_ADDR_MIN = 3;
    private static final int NFTA_NAT_REG_PROTO_MIN = 5;

    // Field offsets in the IPv4, UDP and TCP headers
    private static final int PROTOCOL = 9;
    private static final int SOURCE = 12;
    private static final int DESTINATION = 16;
    private static final int DESTINATION_PORT = 2;

    private final String table;
    private final int socket;
    private boolean isClosed; // guarded by this

    private PortRedirect(String table, int socket) {
        this.table = table;
        this.socket = socket;
    }

    /**
     * Adds the redirect in one transaction. It keeps the namespace alive until it is closed.
     *
     * @param table the name of the nftables table
     * @throws IllegalArgumentException if an address is not IPv4
     * @throws IOException if the namespace cannot be entered, or the kernel has no nftables with NAT
     */
    public static PortRedirect add(
            NetworkNamespace namespace, String table, InetSocketAddress from, InetSocketAddress to) throws IOException {
        Objects.requireNonNull(table, "table");
        if (!(from.getAddress() instanceof Inet4Address && to.getAddress() instanceof Inet4Address)) {
            throw new IllegalArgumentException("redirect from " + from + " to " + to + ": expected IPv4 addresses");
        }
        var redirect = new PortRedirect(table, namespace.call(PortRedirect::openSocket));
        try {
            redirect.create(from, to);
            return redirect;
        } catch (IOException | RuntimeException e) {
            FileCalls.close(redirect.socket);
            throw e;
        }
    }

    private static int openSocket() throws LinuxException {
        int type = SocketCalls.SOCK_RAW | SocketCalls.SOCK_CLOEXEC;
        return LinuxException.check(
                SocketCalls.socket(new CallState(), SocketCalls.AF_NETLINK, type, NETLINK_NETFILTER),
                "socket",
                "netfilter netlink");
    }

    private void create(InetSocketAddress from, InetSocketAddress to) throws LinuxException {
        try {
            create(NFT_TABLE_F_OWNER, from, to);
        } catch (LinuxException e) {
            if (e.errno() != Errno.EINVAL && e.errno() != Errno.EOPNOTSUPP) {
                throw e;
            }
            create(0, from, to); // This kernel does not support the owner flag.
        }
    }

    private void create(int tableFlags, InetSocketAddress from, InetSocketAddress to) throws LinuxException {
        try (var batch = new NftablesBatch()) {
            batch.add(
                    NFT_MSG_NEWTABLE,
                    NLM_F_CREATE,
                    request -> request.attribute(NFTA_TABLE_NAME, table).bigEndian(NFTA_TABLE_FLAGS, tableFlags));
            batch.add(NFT_MSG_NEWCHAIN, NLM_F_CREATE, this::chain);
            batch.add(NFT_MSG_DELRULE, 0, this::inChain); // Flush any stale rules left behind by an earlier process.
            batch.add(NFT_MSG_NEWRULE, NLM_F_CREATE, request -> rule(request, IpProtocol.UDP, from, to));
            batch.add(NFT_MSG_NEWRULE, NLM_F_CREATE, request -> rule(request, IpProtocol.TCP, from, to));
            batch.commit(socket, "add nftables table", table);
        }
    }

    private void chain(NetlinkRequest request) {
        request.attribute(NFTA_CHAIN_TABLE, table)
                .attribute(NFTA_CHAIN_NAME, CHAIN)
                .attribute(NFTA_CHAIN_TYPE, "nat");
        int hook = request.beginNested(NLA_F_NESTED | NFTA_CHAIN_HOOK);
        request.bigEndian(NFTA_HOOK_HOOKNUM, NF_INET_LOCAL_OUT)
                .bigEndian(NFTA_HOOK_PRIORITY, PRIORITY)
                .endNested(hook);
    }

    private void inChain(NetlinkRequest request) {
        request.attribute(NFTA_RULE_TABLE, table).attribute(NFTA_RULE_CHAIN, CHAIN);
    }

    private void rule(NetlinkRequest request, int protocol, InetSocketAddress from, InetSocketAddress to) {
        inChain(request);
        int expressions = request.beginNested(NLA_F_NESTED | NFTA_RULE_EXPRESSIONS);
        match(request, NFT_PAYLOAD_NETWORK_HEADER, DESTINATION, NFT_CMP_EQ, address(from));
        match(request, NFT_PAYLOAD_NETWORK_HEADER, SOURCE, NFT_CMP_NEQ, address(to));
        match(request, NFT_PAYLOAD_NETWORK_HEADER, PROTOCOL, NFT_CMP_EQ, new byte[] {(byte) protocol});
        match(request, NFT_PAYLOAD_TRANSPORT_HEADER, DESTINATION_PORT, NFT_CMP_EQ, port(from));
        load(request, NFT_REG_1, address(to));
        load(request, NFT_REG_2, port(to));
        Expression nat = Expression.begin(request, "nat");
        request.bigEndian(NFTA_NAT_TYPE, NFT_NAT_DNAT)
                .bigEndian(NFTA_NAT_FAMILY, NftablesBatch.NFPROTO_IPV4)
                .bigEndian(NFTA_NAT_REG_ADDR_MIN, NFT_REG_1)
                .bigEndian(NFTA_NAT_REG_PROTO_MIN, NFT_REG_2);
        nat.end();
        request.endNested(expressions);
    }

    private static void match(NetlinkRequest request, int header, int offset, int operator, byte[] value) {
        Expression payload = Expression.begin(request, "payload");
        request.bigEndian(NFTA_PAYLOAD_DREG, NFT_REG_1)
                .bigEndian(NFTA_PAYLOAD_BASE, header)
                .bigEndian(NFTA_PAYLOAD_OFFSET, offset)
                .bigEndian(NFTA_PAYLOAD_LEN, value.length);
        payload.end();
        Expression comparison = Expression.begin(request, "cmp");
        data(request.bigEndian(NFTA_CMP_SREG, NFT_REG_1).bigEndian(NFTA_CMP_OP, operator), NFTA_CMP_DATA, value);
        comparison.end();
    }

    private static void load(NetlinkRequest request, int register, byte[] value) {
        Expression immediate = Expression.begin(request, "immediate");
        data(request.bigEndian(NFTA_IMMEDIATE_DREG, register), NFTA_IMMEDIATE_DATA, value);
        immediate.end();
    }

    private static void data(NetlinkRequest request, int type, byte[] value) {
        int data = request.beginNested(NLA_F_NESTED | type);
        request.attribute(NFTA_DATA_VALUE, value).endNested(data);
    }

    /**
     * An nftables rule expression under construction. It records the buffer positions of two nested netlink attributes
     * that have not been closed yet.
     */
    private record Expression(NetlinkRequest request, int element, int data) {
        static Expression begin(NetlinkRequest request, String name) {
            int element = request.beginNested(NLA_F_NESTED | NFTA_LIST_ELEM);
            request.attribute(NFTA_EXPR_NAME, name);
            return new Expression(request, element, request.beginNested(NLA_F_NESTED | NFTA_EXPR_DATA));
        }

        void end() {
            request.endNested(data).endNested(element);
        }
    }

    private static byte[] address(InetSocketAddress address) {
        return address.getAddress().getAddress();
    }

    private static byte[] port(InetSocketAddress address) {
        return ByteBuffer.allocate(Short.BYTES)
                .putShort((short) address.getPort())
                .array();
    }

    /** Deletes the table. Idempotent. */
    @Override
    public synchronized void close() throws IOException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (var batch = new NftablesBatch()) {
            batch.add(NFT_MSG_DELTABLE, 0, request -> request.attribute(NFTA_TABLE_NAME, table));
            batch.commit(socket, "delete nftables table", table);
        } finally {
            FileCalls.close(socket);
        }
    }
}
