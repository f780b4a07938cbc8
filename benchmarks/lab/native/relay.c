// Usage: relay DEVICE LOCAL REMOTE
//
// A baseline for benchmarks: how fast a user-space overlay can be if it uses every offload of the kernel and does nothing
// else. It connects one TUN device with one remote address, over IPv4 and VXLAN. With -DENCRYPT it encrypts each segment.
// It is not fit for any other use: it has no forwarding table, no secret key and no replay protection.
//
// Each direction has one thread:
// 1. The TUN device delivers GSO packets of up to 64 KiB, which are cut into VXLAN segments.
// 2. The segments leave in one sendmsg with UDP_SEGMENT.
// 3. The other relay receives them in one recvmmsg with UDP_GRO.
// 4. It verifies their checksums, coalesces them into a GSO packet again, and writes that to its TUN device.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <linux/virtio_net.h>
#include <net/if.h>
#include <netinet/udp.h>
#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#include "packet.h"

#include "esp.h"

#ifndef TUN_F_USO4 // Debian 12's headers lack these.
#define TUN_F_USO4 0x20
#define TUN_F_USO6 0x40
#define VIRTIO_NET_HDR_GSO_UDP_L4 5
#endif

enum {
    VIRTIO_HEADER = sizeof(struct virtio_net_hdr),
    MAX_SEGMENTS = 64,     // of one sendmsg or one coalesced packet
    MAX_SEND = 64000,      // bytes of one sendmsg; the kernel takes up to 65,507
    SEND_AT_ONCE = 32000,  // With this many bytes queued, waiting for more packets gains nothing.
    BULK_PACKET = 16000,   // A larger packet is sent at once too.
    SOCKET_BUFFER = 16 << 20,
    VXLAN_PORT = 4789,
};

static const u8 encapsulation[ENCAPSULATION] = {
    VXLAN_HAS_VNI, 0, 0, 0, 0, 0, VNI, 0,
    2, 0, 0, 0, 0, 1,  2, 0, 0, 0, 0, 2,  8, 0, // two MAC addresses, and the EtherType of IPv4
};
static int tun, udp;

static void check(bool succeeded, const char *call) {
    if (!succeeded) {
        perror(call);
        exit(1);
    }
}

// ---- Outbound: from the TUN device to the socket

// The segments for the next sendmsg. All have the same size, except that a shorter one closes the queue.
static struct {
    struct iovec parts[2 * MAX_SEGMENTS];
    int part_count, segments, size, bytes;
    bool is_closed;
} queue;

// The headers of the queued segments. Their payload stays in the buffer into which it was read.
static u8 heads[4 * MAX_SEGMENTS][ENCAPSULATION + MAX_HEADERS];
static size_t heads_used;

static void send_queue(void) {
    if (queue.segments == 0) return;
    struct msghdr message = {.msg_iov = queue.parts, .msg_iovlen = queue.part_count};
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(u16))] = {0};
    if (queue.segments > 1) {
        u16 size = queue.size;
        message.msg_control = control;
        message.msg_controllen = sizeof control;
        struct cmsghdr *option = CMSG_FIRSTHDR(&message);
        *option = (struct cmsghdr){.cmsg_level = SOL_UDP, .cmsg_type = UDP_SEGMENT, .cmsg_len = CMSG_LEN(sizeof size)};
        memcpy(CMSG_DATA(option), &size, sizeof size);
    }
    // Any other error, such as a remote relay that has not started yet, drops the segments.
    while (sendmsg(udp, &message, 0) < 0 && (errno == EAGAIN || errno == EINTR || errno == ENOBUFS)) {
        poll(&(struct pollfd){.fd = udp, .events = POLLOUT}, 1, 10);
    }
    queue.part_count = queue.segments = queue.bytes = 0;
    queue.is_closed = false;
}

// Queues the concatenation of head and body. Both must stay unchanged until the queue is sent.
static void enqueue(u8 *head, int head_length, u8 *body, int body_length) {
    int size = head_length + body_length;
#ifdef ENCRYPT
    size = sealed_length(size);
#endif
    if (queue.is_closed || size > queue.size || queue.segments == MAX_SEGMENTS || queue.bytes + size > MAX_SEND) send_queue();
    if (queue.segments == 0) queue.size = size;
    queue.is_closed = size < queue.size;
#ifdef ENCRYPT
    static u8 frames[MAX_SEND];
    seal(frames + queue.bytes, head, head_length, body, body_length);
    queue.parts[0] = (struct iovec){frames, queue.bytes + size};
    queue.part_count = 1;
#else
    queue.parts[queue.part_count++] = (struct iovec){head, head_length};
    if (body_length) queue.parts[queue.part_count++] = (struct iovec){body, body_length};
#endif
    queue.segments++;
    queue.bytes += size;
}

// Cuts a TCP or UDP GSO packet into segments, each with its own headers and checksums.
static void segment(const struct virtio_net_hdr *virtio, u8 *packet, int length) {
    bool is_udp = virtio->gso_type == VIRTIO_NET_HDR_GSO_UDP_L4;
    int ip_length = (packet[0] & 15) * 4;
    int transport_length = is_udp ? UDP_HEADER : tcp_header_length(packet + ip_length);
    int headers = ip_length + transport_length;
    for (int offset = headers, index = 0; offset < length; offset += virtio->gso_size, index++) {
        bool is_last = length - offset <= virtio->gso_size;
        int payload = is_last ? length - offset : virtio->gso_size;
        if (heads_used == sizeof heads / sizeof heads[0]) {
            send_queue();
            heads_used = 0;
        }
        u8 *head = heads[heads_used++], *ip = head + ENCAPSULATION, *transport = ip + ip_length;
        memcpy(head, encapsulation, ENCAPSULATION);
        memcpy(ip, packet, headers);
        put16(ip + IP4_LENGTH, headers + payload);
        put16(ip + IP4_ID, get16(ip + IP4_ID) + index);
        set_ip_checksum(ip, ip_length);
        if (is_udp) {
            put16(transport + UDP_LENGTH, UDP_HEADER + payload);
        } else {
            put32(transport + TCP_SEQUENCE, get32(transport + TCP_SEQUENCE) + offset - headers);
            if (!is_last) transport[TCP_FLAGS] &= ~(FIN | PSH);
            if (index > 0) transport[TCP_FLAGS] &= ~CWR;
        }
        u8 *field = transport + (is_udp ? UDP_CHECKSUM : TCP_CHECKSUM);
        put16(field, 0);
        u64 header_sum = sum(transport, transport_length, pseudo_header(ip, transport_length + payload));
        u16 checksum = ~fold(sum(packet + offset, payload, header_sum));
        put_checksum(field, is_udp && checksum == 0 ? 0xffff : checksum);
        enqueue(head, ENCAPSULATION + headers, packet + offset, payload);
    }
}

// Queues a packet that needs no segmentation. Its buffer must have headroom for the encapsulation.
static void encapsulate(const struct virtio_net_hdr *virtio, u8 *packet, int length) {
    if (virtio->flags & VIRTIO_NET_HDR_F_NEEDS_CSUM) {
        u16 checksum = ~fold(sum(packet + virtio->csum_start, length - virtio->csum_start, 0));
        put_checksum(packet + virtio->csum_start + virtio->csum_offset, checksum ? checksum : 0xffff);
    }
    memcpy(packet - ENCAPSULATION, encapsulation, ENCAPSULATION);
    enqueue(packet - ENCAPSULATION, ENCAPSULATION + length, NULL, 0);
}

static void *run_outbound(void *unused) {
    enum { BATCH = 64, HEADROOM = 64 };
    static u8 buffers[BATCH][HEADROOM + MAX_PACKET];
    for (int used = 0;;) {
        u8 *packet = buffers[used++] + HEADROOM;
        int length = read(tun, packet - VIRTIO_HEADER, VIRTIO_HEADER + MAX_PACKET) - VIRTIO_HEADER;
        bool is_drained = length < 0;
        if (is_drained) {
            check(errno == EAGAIN || errno == EINTR, "read from the TUN device");
        } else {
            struct virtio_net_hdr virtio;
            memcpy(&virtio, packet - VIRTIO_HEADER, VIRTIO_HEADER);
            (virtio.gso_type == VIRTIO_NET_HDR_GSO_NONE ? encapsulate : segment)(&virtio, packet, length);
        }
        if (is_drained || used == BATCH || queue.bytes > SEND_AT_ONCE || length > BULK_PACKET) {
            send_queue();
            used = heads_used = 0;
        }
        if (is_drained) poll(&(struct pollfd){.fd = tun, .events = POLLIN}, 1, -1);
    }
    return unused;
}

// ---- Inbound: from the socket to the TUN device

// Consecutive segments of one flow, which will be written as one GSO packet.
static struct {
    u8 *first;
    int first_length, headers, size, segments, payload;
    bool is_udp, is_closed, is_first_verified, is_pushed;
    struct iovec parts[1 + MAX_SEGMENTS]; // the headers, and the payload of each segment
} run;

static bool has_valid_checksum(const u8 *ip, int length) {
    const u8 *transport = ip + IP4_HEADER;
    if (ip[IP4_PROTOCOL] == IPPROTO_UDP && get16(transport + UDP_CHECKSUM) == 0) return true;
    return fold(sum(transport, length - IP4_HEADER, pseudo_header(ip, length - IP4_HEADER))) == 0xffff;
}

// A packet that the device refuses is dropped, as on any network.
static void write_to_device(const struct iovec *parts, int count) {
    ssize_t ignored = writev(tun, parts, count);
    (void)ignored;
}

// Writes a packet without offloads, so that the kernel verifies its checksum.
static void write_packet(u8 *ip, int length) {
    static struct virtio_net_hdr no_offloads;
    write_to_device((struct iovec[]){{&no_offloads, VIRTIO_HEADER}, {ip, length}}, 2);
}

static void write_run(void) {
    int segments = run.segments;
    run.segments = 0;
    if (segments == 1) write_packet(run.first, run.first_length);
    if (segments <= 1) return;
    struct virtio_net_hdr virtio = {
        .flags = VIRTIO_NET_HDR_F_NEEDS_CSUM,
        .gso_type = run.is_udp ? VIRTIO_NET_HDR_GSO_UDP_L4 : VIRTIO_NET_HDR_GSO_TCPV4,
        .hdr_len = run.headers,
        .gso_size = run.size,
        .csum_start = IP4_HEADER,
        .csum_offset = run.is_udp ? UDP_CHECKSUM : TCP_CHECKSUM,
    };
    u8 head[VIRTIO_HEADER + MAX_HEADERS], *ip = head + VIRTIO_HEADER, *transport = ip + IP4_HEADER;
    memcpy(head, &virtio, VIRTIO_HEADER);
    memcpy(ip, run.first, run.headers);
    put16(ip + IP4_LENGTH, run.headers + run.payload);
    set_ip_checksum(ip, IP4_HEADER);
    if (run.is_udp) put16(transport + UDP_LENGTH, UDP_HEADER + run.payload);
    if (run.is_pushed) transport[TCP_FLAGS] |= PSH;
    put_checksum(transport + virtio.csum_offset, fold(pseudo_header(ip, run.headers - IP4_HEADER + run.payload)));
    run.parts[0] = (struct iovec){head, VIRTIO_HEADER + run.headers};
    write_to_device(run.parts, 1 + segments);
}

// Returns the length of the IP and transport headers, or 0 if the packet cannot be coalesced.
static int coalescable_headers(const u8 *ip, int length) {
    const u8 *transport = ip + IP4_HEADER;
    if (ip[0] != IP4_WITHOUT_OPTIONS || get16(ip + IP4_LENGTH) != length || get16(ip + IP4_FRAGMENT) & IP4_FRAGMENT_BITS) return 0;
    if (ip[IP4_PROTOCOL] == IPPROTO_UDP && length > IP4_HEADER + UDP_HEADER) {
        return get16(transport + UDP_LENGTH) == length - IP4_HEADER ? IP4_HEADER + UDP_HEADER : 0;
    }
    if (ip[IP4_PROTOCOL] == IPPROTO_TCP && length > IP4_HEADER + TCP_HEADER && (transport[TCP_FLAGS] & ~PSH) == ACK) {
        int headers = IP4_HEADER + tcp_header_length(transport);
        return headers >= IP4_HEADER + TCP_HEADER && headers < length ? headers : 0;
    }
    return 0;
}

// Tells whether the packet has the same bytes as the first one of the run, from one offset up to another.
static bool matches(const u8 *ip, int from, int to) { return memcmp(ip + from, run.first + from, to - from) == 0; }

static bool continues_run(const u8 *ip, int length, int headers) {
    enum { TCP = IP4_HEADER, END_OF_PORTS = IP4_HEADER + 4 };
    int payload = length - headers;
    bool fits = !run.is_closed && headers == run.headers && payload <= run.size && run.segments < MAX_SEGMENTS
        && headers + run.payload + payload <= MAX_PACKET;
    if (!fits || !matches(ip, IP4_TOS, IP4_LENGTH) || !matches(ip, IP4_TTL, IP4_CHECKSUM) || !matches(ip, IP4_ADDRESSES, END_OF_PORTS)) {
        return false;
    }
    if (!run.is_udp) {
        bool is_next = get32(ip + TCP + TCP_SEQUENCE) == get32(run.first + TCP + TCP_SEQUENCE) + run.payload;
        if (!is_next || !matches(ip, TCP + TCP_ACK, TCP + TCP_FLAGS) || !matches(ip, TCP + TCP_WINDOW, TCP + TCP_CHECKSUM)
            || !matches(ip, TCP + TCP_URGENT, headers)) {
            return false;
        }
    }
    // The kernel does not verify a GSO packet, so each of its segments is verified here.
    run.is_first_verified = run.is_first_verified || has_valid_checksum(run.first, run.first_length);
    return run.is_first_verified && has_valid_checksum(ip, length);
}

static void deliver(u8 *ip, int length) {
    int headers = coalescable_headers(ip, length), payload = length - headers;
    if (headers == 0) {
        write_run();
        write_packet(ip, length);
        return;
    }
    if (run.segments == 0 || !continues_run(ip, length, headers)) {
        write_run();
        run.first = ip;
        run.first_length = length;
        run.headers = headers;
        run.size = payload;
        run.payload = 0;
        run.is_udp = ip[IP4_PROTOCOL] == IPPROTO_UDP;
        run.is_first_verified = false;
    }
    run.parts[++run.segments] = (struct iovec){ip + headers, payload};
    run.payload += payload;
    run.is_pushed = !run.is_udp && ip[IP4_HEADER + TCP_FLAGS] & PSH;
    run.is_closed = run.is_pushed || payload < run.size;
}

static void decapsulate(u8 *datagram, int length) {
#ifdef ENCRYPT
    length = unseal(datagram, length);
    datagram += ESP_HEADER;
#endif
    if (length >= ENCAPSULATION + IP4_HEADER && datagram[VXLAN_FLAGS] == VXLAN_HAS_VNI && datagram[VXLAN_VNI_LOW] == VNI) {
        deliver(datagram + ENCAPSULATION, length - ENCAPSULATION);
    }
}

// Returns the size of the datagrams that the kernel has coalesced into this message.
static int datagram_size(struct mmsghdr *message) {
    int size = message->msg_len;
    for (struct cmsghdr *option = CMSG_FIRSTHDR(&message->msg_hdr); option; option = CMSG_NXTHDR(&message->msg_hdr, option)) {
        if (option->cmsg_level == SOL_UDP && option->cmsg_type == UDP_GRO) memcpy(&size, CMSG_DATA(option), sizeof size);
    }
    return size;
}

static void run_inbound(void) {
    enum { BATCH = 16, CAPACITY = 65536, CONTROL = 64 };
    static u8 buffers[BATCH][CAPACITY];
    static _Alignas(struct cmsghdr) char control[BATCH][CONTROL];
    struct mmsghdr messages[BATCH];
    struct iovec parts[BATCH];
    for (;;) {
        for (int i = 0; i < BATCH; i++) {
            parts[i] = (struct iovec){buffers[i], CAPACITY};
            messages[i].msg_hdr =
                (struct msghdr){.msg_iov = &parts[i], .msg_iovlen = 1, .msg_control = control[i], .msg_controllen = CONTROL};
        }
        int count = recvmmsg(udp, messages, BATCH, MSG_WAITFORONE, NULL);
        for (int i = 0; i < count; i++) {
            int length = messages[i].msg_len, size = datagram_size(&messages[i]);
            for (int offset = 0; offset < length; offset += size) {
                decapsulate(buffers[i] + offset, length - offset < size ? length - offset : size);
            }
        }
        write_run(); // The next call overwrites the buffers that the run points into.
    }
}

// ---- Setup

static void open_tun(const char *name) {
    struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
    strncpy(request.ifr_name, name, IFNAMSIZ - 1);
    tun = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    check(tun >= 0 && ioctl(tun, TUNSETIFF, &request) == 0, "/dev/net/tun");
    unsigned tso = TUN_F_CSUM | TUN_F_TSO4, uso = TUN_F_USO4 | TUN_F_USO6; // Linux accepts the USO flags only together.
    check(ioctl(tun, TUNSETOFFLOAD, tso | uso) == 0 || ioctl(tun, TUNSETOFFLOAD, tso) == 0, "TUNSETOFFLOAD");
}

static void open_socket(const struct sockaddr_in *local, const struct sockaddr_in *remote) {
    int size = SOCKET_BUFFER, on = 1;
    udp = socket(AF_INET, SOCK_DGRAM, 0);
    check(udp >= 0, "socket");
    check(setsockopt(udp, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof size) == 0, "SO_RCVBUFFORCE");
    check(setsockopt(udp, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof size) == 0, "SO_SNDBUFFORCE");
    check(setsockopt(udp, SOL_UDP, UDP_GRO, &on, sizeof on) == 0, "UDP_GRO");
    check(bind(udp, (const struct sockaddr *)local, sizeof *local) == 0, "bind");
    check(connect(udp, (const struct sockaddr *)remote, sizeof *remote) == 0, "connect");
}

int main(int argc, char **argv) {
    struct sockaddr_in local = {.sin_family = AF_INET, .sin_port = htons(VXLAN_PORT)}, remote = local;
    if (argc != 4 || inet_pton(AF_INET, argv[2], &local.sin_addr) != 1 || inet_pton(AF_INET, argv[3], &remote.sin_addr) != 1) {
        fprintf(stderr, "usage: relay DEVICE LOCAL REMOTE (IPv4 addresses)\n");
        return 2;
    }
#ifdef ENCRYPT
    init_cipher();
#endif
    open_tun(argv[1]);
    open_socket(&local, &remote);
    pthread_t outbound;
    errno = pthread_create(&outbound, NULL, run_outbound, NULL);
    check(errno == 0, "pthread_create");
    run_inbound();
}
