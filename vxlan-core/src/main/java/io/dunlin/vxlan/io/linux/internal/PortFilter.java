package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.Arena;

/**
 * Attaches a classic BPF program (linux/filter.h) to a raw socket, so that the kernel discards packets for other ports.
 * The instruction layout is:
 * <pre>
 * struct sock_filter   0 code (u16)   2 jt (u8)   3 jf (u8)   4 k (u32)
 * </pre>
 */
final class PortFilter {
    private static final int LOAD_IPV4_HEADER_LENGTH = 0xb1; // BPF_LDX | BPF_B | BPF_MSH
    private static final int LOAD_SHORT_INDIRECT = 0x48; // BPF_LD | BPF_H | BPF_IND
    private static final int LOAD_SHORT = 0x28; // BPF_LD | BPF_H | BPF_ABS
    private static final int SKIP_UNLESS_EQUAL = 0x15; // BPF_JMP | BPF_JEQ | BPF_K
    private static final int RETURN = 0x06; // BPF_RET | BPF_K

    private static final int DESTINATION_PORT = 2;
    private static final int ACCEPT = 0xffff;
    private static final int REJECT = 0;

    private static final int INSTRUCTION = 8;
    private static final int MAX_INSTRUCTIONS = 5;
    private static final int PROGRAM = 16; // struct sock_fprog: a count, then a pointer

    private PortFilter() {}

    /**
     * Attaches the filter and returns 0, or the negated errno. The filter sees IPv4 packets with their IP header and
     * IPv6 packets without it.
     */
    static int attach(CallState state, int socket, boolean isIpv4, int port) {
        try (var arena = Arena.ofConfined()) {
            Memory memory = Memory.of(arena.allocate(PROGRAM + MAX_INSTRUCTIONS * INSTRUCTION, Long.BYTES));
            int count = 0;
            if (isIpv4) {
                put(memory, count++, LOAD_IPV4_HEADER_LENGTH, 0, 0);
            }
            put(memory, count++, isIpv4 ? LOAD_SHORT_INDIRECT : LOAD_SHORT, 0, DESTINATION_PORT);
            put(memory, count++, SKIP_UNLESS_EQUAL, 1, port);
            put(memory, count++, RETURN, 0, ACCEPT);
            put(memory, count++, RETURN, 0, REJECT);
            memory.hostU16(0, count);
            memory.hostI64(Long.BYTES, memory.address() + PROGRAM);
            return SocketCalls.attachFilter(state, socket, memory.address(), PROGRAM);
        }
    }

    private static void put(Memory memory, int index, int code, int skipped, int value) {
        int at = PROGRAM + index * INSTRUCTION;
        memory.hostU16(at, code);
        memory.u8(at + 3, skipped);
        memory.hostI32(at + 4, value);
    }
}
