// Header layouts and the Internet checksum (RFC 1071), for relay.c.
#include <arpa/inet.h>
#include <stdint.h>
#include <string.h>

typedef uint8_t u8;
typedef uint16_t u16;
typedef uint32_t u32;
typedef uint64_t u64;

// Header lengths. ENCAPSULATION is the VXLAN header and the inner Ethernet header.
enum { ENCAPSULATION = 22, IP4_HEADER = 20, UDP_HEADER = 8, TCP_HEADER = 20, MAX_HEADERS = 120, MAX_PACKET = 65535 };
// Offsets of fields within their headers.
enum { VXLAN_FLAGS = 0, VXLAN_VNI_LOW = 6 };
enum { IP4_TOS = 1, IP4_LENGTH = 2, IP4_ID = 4, IP4_FRAGMENT = 6, IP4_TTL = 8, IP4_PROTOCOL = 9, IP4_CHECKSUM = 10, IP4_ADDRESSES = 12 };
enum { UDP_LENGTH = 4, UDP_CHECKSUM = 6 };
enum { TCP_SEQUENCE = 4, TCP_ACK = 8, TCP_OFFSET = 12, TCP_FLAGS = 13, TCP_WINDOW = 14, TCP_CHECKSUM = 16, TCP_URGENT = 18 };
// Values of fields.
enum { FIN = 1, PSH = 8, ACK = 16, CWR = 128 };
enum { VXLAN_HAS_VNI = 8, VNI = 42, IP4_WITHOUT_OPTIONS = 0x45, IP4_FRAGMENT_BITS = 0x3fff };

static u16 get16(const u8 *p) { return p[0] << 8 | p[1]; }
static u32 get32(const u8 *p) { return (u32)get16(p) << 16 | get16(p + 2); }
static void put16(u8 *p, u16 value) { p[0] = value >> 8, p[1] = value; }
static void put32(u8 *p, u32 value) { put16(p, value >> 16), put16(p + 2, value); }

static int tcp_header_length(const u8 *tcp) { return (tcp[TCP_OFFSET] >> 4) * 4; }

// Adds bytes to a checksum in memory order. The compiler vectorizes the loop.
static u64 sum(const u8 *bytes, size_t length, u64 start) {
    u64 total = 0;
    size_t words = length / 4;
    for (size_t i = 0; i < words; i++) {
        u32 word;
        memcpy(&word, bytes + 4 * i, 4);
        total += word;
    }
    bytes += 4 * words;
    if (length & 2) {
        u16 half;
        memcpy(&half, bytes, 2);
        total += half;
        bytes += 2;
    }
    if (length & 1) total += htons(*bytes << 8);
    return start + (total >> 32) + (total & 0xffffffff);
}

static u16 fold(u64 total) {
    for (int i = 0; i < 2; i++) total = (total >> 32) + (total & 0xffffffff);
    for (int i = 0; i < 3; i++) total = (total >> 16) + (total & 0xffff);
    return total;
}

static void put_checksum(u8 *field, u16 checksum) { memcpy(field, &checksum, 2); }

static u64 pseudo_header(const u8 *ip, int transport_length) {
    return sum(ip + IP4_ADDRESSES, 8, 0) + htons(ip[IP4_PROTOCOL]) + htons(transport_length);
}

static void set_ip_checksum(u8 *ip, int header_length) {
    put16(ip + IP4_CHECKSUM, 0);
    put_checksum(ip + IP4_CHECKSUM, ~fold(sum(ip, header_length, 0)));
}
