package io.dunlin.vxlan.io.linux.internal;

import io.dunlin.common.host.NativeCalls;

/** The epoll(7) calls, and the layout of {@code struct epoll_event}. */
final class EpollCalls {
    static final int EPOLL_CLOEXEC = 0x8_0000;
    static final int EPOLL_CTL_ADD = 1;
    static final int EPOLL_CTL_DEL = 2;
    static final int EPOLL_CTL_MOD = 3;
    static final int EPOLLIN = 1;
    static final int EPOLLOUT = 4;
    static final int EPOLLEXCLUSIVE = 1 << 28;
    static final int EPOLLET = 1 << 31;

    // struct epoll_event { uint32_t events; uint64_t data; } is packed only on x86-64 (linux/eventpoll.h,
    // EPOLL_PACKED).
    private static final boolean PACKED = NativeCalls.isX86(System.getProperty("os.arch"));
    /** The size of a {@code struct epoll_event}, in bytes. */
    static final int EVENT_SIZE = PACKED ? 12 : 16;
    /** The offset of the {@code data} field. The {@code events} field is at offset 0. */
    static final int EVENT_DATA = PACKED ? 4 : 8;

    private static final LibcFunction CREATE = LibcFunction.named("epoll_create1");
    private static final LibcFunction CTL = LibcFunction.named("epoll_ctl");
    private static final LibcFunction WAIT = LibcFunction.named("epoll_wait");

    private EpollCalls() {}

    static int create(CallState state) {
        return CREATE.call(state, EPOLL_CLOEXEC, 0, 0);
    }

    /**
     * Calls epoll_ctl(2).
     *
     * @param event the address of a {@code struct epoll_event}
     */
    static int control(CallState state, int epoll, int operation, int descriptor, long event) {
        return CTL.call(state, epoll, operation, descriptor, event, 0);
    }

    /**
     * Waits for events. If a signal interrupts the wait, returns the events available at that time.
     *
     * @param events the address of an array of {@code count} events
     * @param milliseconds the timeout, or -1 to wait indefinitely
     */
    static int await(CallState state, int epoll, long events, int count, int milliseconds) {
        int ready = WAIT.callUnchecked(epoll, events, count, milliseconds, 0);
        return ready == -1 ? WAIT.call(state, epoll, events, count, 0, 0) : ready;
    }
}
