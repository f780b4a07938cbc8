package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.TcpHeader;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection: takes the segments of the other side in the order of RFC 9293 section 3.10.7, and what the program writes and reads. For the thread that its {@link TcpStack} is
 * for.
 */
public final class TcpConnection {
    /** How long a connection stays known after its end (RFC 9293 section 3.6.1): as long as Linux's. */
    private static final long AFTERWARDS = TimeUnit.SECONDS.toNanos(60);

    /** A connection that is silent for so long gives back the memory of its buffers. */
    private static final long IDLE = TimeUnit.SECONDS.toNanos(1);

    private static final long IDLE_UNDER_PRESSURE = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long NEVER = Long.MAX_VALUE;
    private static final int NO_SEGMENT_SIZE = 536; // RFC 9293 section 3.7.1
    private static final int LEAST_SEGMENT = 88; // as Linux's: a smaller one would be all headers
    private static final int MOST_CHALLENGES = 10; // a second

    private final TcpStack stack;
    private final Ends ends;
    private final Sender sender;
    private final Receiver receiver;
    private final Extensions extensions;
    private final CongestionMarks marks = new CongestionMarks();
    private final Output output;
    private final ConnectionMemory memory;
    private final KeepAlive keepAlive = new KeepAlive();
    private final RateLimit challenges = new RateLimit(MOST_CHALLENGES);

    /** Null: this side began. */
    private final @Nullable TcpListener listener;

    private Runnable changed;
    private TcpState state;
    private @Nullable TcpFailure failure;
    private boolean isEnding;
    private boolean isEndRead;
    private boolean isReadingOver;
    private int segment;

    /** Its place in {@link Timers}; -1: it has none. */
    int timer = -1;

    /** Whether it stands in line for room. */
    boolean isInLine;

    private int endSequence;
    private boolean hasEnd;
    private long afterwards = NEVER;

    TcpConnection(TcpStack stack, Ends ends, @Nullable TcpListener listener, int timestampOffset, Runnable changed) {
        this.stack = stack;
        this.ends = ends;
        this.listener = listener;
        this.changed = changed;
        this.extensions = new Extensions(timestampOffset);
        this.receiver = new Receiver(stack.budget());
        this.output = new Output(stack, ends, extensions, receiver, marks);
        this.sender = new Sender(output, marks, stack.budget());
        this.memory = new ConnectionMemory(stack.budget(), sender, receiver);
        this.state = listener == null ? TcpState.SYN_SENT : TcpState.SYN_RECEIVED;
    }

    // ------------------------------------------------------------------ what the program does

    public TcpState state() {
        return state;
    }

    /** Why it ended early; null: it has not. */
    public @Nullable TcpFailure failure() {
        return failure;
    }

    public IpAddress localAddress() {
        return ends.local();
    }

    public int localPort() {
        return ends.localPort();
    }

    public IpAddress remoteAddress() {
        return ends.remote();
    }

    public int remotePort() {
        return ends.remotePort();
    }

    /** Up to here the other side has everything. */
    int acknowledgedByPeer() {
        return sender.unacknowledged();
    }

    /** The sequence number that is awaited. */
    int awaited() {
        return receiver.next();
    }

    /** Runs something whenever anything about the connection has changed, in place of what ran before. */
    public void onChange(Runnable action) {
        changed = action;
    }

    /** Asks a silent other side now and then whether it is still there (RFC 9293 section 3.8.4). */
    public void keepAlive(boolean isSo) {
        keepAlive.turn(isSo, stack.now());
        settle();
    }

    /** Asks a silent other side each time that nothing has come for so long. One that has forgotten the connection says so, even where its reset was lost before. */
    public void keepAlive(Duration silence) {
        keepAlive.after(silence.toNanos());
        keepAlive(true);
    }

    /** Sets the values of TCP_KEEPIDLE, TCP_KEEPINTVL and TCP_KEEPCNT. It does not turn keep-alive on or off. */
    public void keepAliveTiming(Duration idle, Duration interval, int probes) {
        keepAlive.after(idle.toNanos());
        keepAlive.probes(interval.toNanos(), probes);
        settle();
    }

    /** Charges the heap that the caller holds for this connection to the budget, in place of the previous amount, until the connection is closed. */
    public void chargeOverhead(int bytes) {
        memory.ownerHolds(bytes);
        settle();
    }

    Ends ends() {
        return ends;
    }

    /** Whether data can be sent and received by now. */
    public boolean isConnected() {
        return state != TcpState.SYN_SENT && state != TcpState.SYN_RECEIVED && state != TcpState.CLOSED;
    }

    /** Takes as many bytes to be sent as there is room for, and returns how many. */
    public int write(byte[] from, int at, int bytes) {
        int taken = add(from, at, bytes);
        if (taken > 0) {
            transmit();
        }
        return taken;
    }

    /** Takes bytes as {@link #write} does, and sends nothing before {@link #transmit}: pieces that belong together share segments. */
    public int add(byte[] from, int at, int bytes) {
        return addGranted(from, at, Math.min(bytes, room()));
    }

    /**
     * Takes bytes as {@link #add} does, for which an earlier call of {@link #room} reported room. They are taken even if the budget has tightened since, so a relay never has to keep what it
     * has read from its other side.
     */
    public int addGranted(byte[] from, int at, int bytes) {
        int taken = canSend() ? sender.write(from, at, bytes) : 0;
        if (taken > 0) {
            settle();
        }
        return taken;
    }

    /** Returns the number of bytes that were written and that the peer has not acknowledged yet. */
    public int unacknowledgedBytes() {
        return sender.buffer().size();
    }

    /** Sends what was added, as far as it may be sent now. */
    public void transmit() {
        if (isConnected()) {
            sender.transmit(stack.now());
            settle();
        }
    }

    private boolean canSend() {
        return switch (state) {
            case SYN_SENT, SYN_RECEIVED, ESTABLISHED, CLOSE_WAIT -> true;
            default -> false;
        };
    }

    /** Takes out bytes that have arrived, and returns how many; -1 if the other side has ended and all was read. */
    public int read(byte[] into, int at, int bytes) {
        int taken = peek(into, at, bytes);
        if (taken > 0) {
            skip(taken);
        }
        return taken;
    }

    /** Copies bytes as {@link #read} does, but leaves them in the buffer. If there were any, call {@link #skip} soon, even if none of them could be used. */
    public int peek(byte[] into, int at, int bytes) {
        int copied = receiver.peek(into, at, bytes);
        return isEndRead && receiver.available() == 0 ? -1 : copied;
    }

    /** Removes bytes that {@link #peek} has returned. */
    public void skip(int bytes) {
        receiver.skip(bytes, stack.now());
        acknowledgeIfDue();
        settle();
    }

    /** How many bytes can be read at least. Under memory pressure {@link #read} may return more, but this is 0 only if there are none. */
    public int available() {
        return receiver.available();
    }

    /** Whether the other side has said that nothing more comes. */
    public boolean isEnded() {
        return isEndRead;
    }

    /** How many bytes {@link #write} would take. */
    public int room() {
        if (!canSend()) {
            return 0;
        }
        int room = sender.room();
        if (room == 0 && unacknowledgedBytes() == 0) {
            memory.writerStarves(stack.now());
            settle();
        }
        return room;
    }

    /** Returns whether {@link #write} would take enough to be worth waking a writer: a quarter of what the send buffer may hold now. */
    public boolean isWritable() {
        int room = room();
        return room > 0 && room >= unacknowledgedBytes() / 3;
    }

    /** Sends small pieces at once (TCP_NODELAY). */
    public void immediate(boolean isSo) {
        sender.immediate(isSo);
    }

    /** Says that nothing more comes from this side. What was written is still sent. */
    public void end() {
        if (canSend()) {
            boolean isAnswer = state == TcpState.CLOSE_WAIT;
            boolean isEstablished = state == TcpState.ESTABLISHED;
            sender.end();
            isEnding = true;
            if (isAnswer || isEstablished) {
                state = isAnswer ? TcpState.LAST_ACK : TcpState.FIN_WAIT_1;
                sender.transmit(stack.now());
                settle();
            } else if (state == TcpState.SYN_SENT) {
                finish();
            }
        }
    }

    /** Ends both directions. What arrives from now on is refused, and so is what has arrived and was not read (RFC 2525 section 2.17). */
    public void close() {
        memory.ownerHolds(0);
        if (receiver.available() > 0) {
            abort();
            return;
        }
        isReadingOver = true;
        end();
        if (state == TcpState.FIN_WAIT_2) {
            afterwards = stack.now() + AFTERWARDS; // the other side may never end
        }
        settle();
    }

    /** Ends it at once, tells the other side, and discards unread data. */
    public void abort() {
        if (state != TcpState.CLOSED && state != TcpState.TIME_WAIT && state != TcpState.SYN_SENT) {
            stack.reset(ends, sequenceWithoutData(), receiver.committed());
        }
        if (receiver.available() > 0) {
            isEndRead = false; // a truncated stream must not look complete
            hasEnd = false;
            receiver.discard();
        }
        finish();
        changed.run();
    }

    // ------------------------------------------------------------------ how it begins

    void connect(int initial) {
        sender.begin(initial, stack.now());
        settle();
    }

    /** Answers a SYN that came to a listener. */
    void accept(Segment syn, int initial) {
        takeSyn(syn);
        sender.begin(initial, stack.now());
        settle();
    }

    private void takeSyn(Segment syn) {
        SegmentOptions options = syn.options;
        extensions.begin(options, stack.now());
        marks.begin(syn);
        int offered = options.maximumSegment == 0 ? NO_SEGMENT_SIZE : options.maximumSegment;
        segment = Math.max(LEAST_SEGMENT, Math.min(offered, stack.segment(ends))) - extensions.bytes();
        receiver.begin(syn.sequence + 1, extensions.windowShift(), segment);
        sender.window().begin(syn);
    }

    private void established() {
        state = isEnding ? TcpState.FIN_WAIT_1 : TcpState.ESTABLISHED;
        sender.established(segment, extensions.isSelective(), stack.now());
        if (listener != null) {
            listener.established(this);
        }
    }

    // ------------------------------------------------------------------ what arrives

    void take(Segment segment) {
        keepAlive.heard(stack.now());
        if (state == TcpState.SYN_SENT) {
            takeFirst(segment);
        } else if (state != TcpState.CLOSED) {
            takeNext(segment);
        }
        conclude();
        changed.run();
    }

    /** RFC 9293 section 3.10.7.3. */
    private void takeFirst(Segment answer) {
        boolean isAcknowledgment = answer.has(TcpHeader.FLAG_ACK);
        if (isAcknowledgment && answer.acknowledgment != sender.next()) {
            if (!answer.has(TcpHeader.FLAG_RST)) {
                stack.reset(ends, answer.acknowledgment, 0);
            }
            return;
        }
        if (answer.has(TcpHeader.FLAG_RST)) {
            if (isAcknowledgment) {
                fail(TcpFailure.REFUSED);
            }
            return;
        }
        if (!answer.has(TcpHeader.FLAG_SYN)) {
            return;
        }
        takeSyn(answer);
        if (isAcknowledgment) {
            established();
            receiver.acknowledgeAtOnce();
            sender.transmit(stack.now());
            if (sender.isAwaitingOutlet()) {
                receiver.acknowledgeWithData(stack.now());
            }
        } else { // both began at once
            state = TcpState.SYN_RECEIVED;
            output.sendSyn(sender.unacknowledged());
        }
    }

    /** RFC 9293 section 3.10.7.4, with the checks of RFC 7323 section 5 and RFC 5961. */
    private void takeNext(Segment segment) {
        if (state == TcpState.SYN_RECEIVED
                && segment.has(TcpHeader.FLAG_SYN)
                && segment.sequence + 1 == receiver.next()) {
            output.sendSyn(sender.unacknowledged()); // the answer was lost
            return;
        }
        if (extensions.isOutdated(segment, stack.now())) {
            challenge(); // limited, or two sides that reject each other's timestamps would never stop
            return;
        }
        if (!receiver.isInWindow(segment) && !isResetBehindEnd(segment)) {
            takeOutsideWindow(segment);
            return;
        }
        if (segment.has(TcpHeader.FLAG_RST)) {
            takeReset(segment);
            return;
        }
        if (segment.has(TcpHeader.FLAG_SYN)) {
            challenge();
            return;
        }
        if (!segment.has(TcpHeader.FLAG_ACK)) {
            return;
        }
        extensions.take(segment, receiver.next(), stack.now());
        marks.take(segment);
        if (takeAcknowledgment(segment)) {
            takeData(segment);
        }
    }

    private void takeOutsideWindow(Segment segment) {
        if (segment.has(TcpHeader.FLAG_RST)) {
            return;
        }
        if (segment.length() == 0) {
            challenge(); // limited, because the answer may be outside the peer's window too
            if (receiver.isBehindStaleEdge(segment) && segment.has(TcpHeader.FLAG_ACK) && isConnected()) {
                var _ = takeAcknowledgment(segment);
            }
            return;
        }
        receiver.acknowledgeAtOnce();
        if (segment.dataLength > 0 && Sequence.isBefore(segment.sequence, receiver.next())) {
            receiver.take(segment, stack.now()); // to say that it came twice
        }
    }

    /** Whether a segment is a reset that follows a FIN which has arrived but is not acknowledged yet. */
    private boolean isResetBehindEnd(Segment segment) {
        return segment.has(TcpHeader.FLAG_RST) && isEndNext() && segment.sequence == endSequence + 1;
    }

    private void takeReset(Segment reset) {
        boolean isExact =
                reset.sequence == receiver.next() || reset.sequence == receiver.committed() || isResetBehindEnd(reset);
        if (!isExact) {
            challenge();
            return;
        }
        receiver.commitAll(stack.now()); // what arrived before the reset stays readable
        if (isEndDue()) {
            takeEnd();
        }
        if (state == TcpState.TIME_WAIT || state == TcpState.CLOSING || state == TcpState.LAST_ACK) {
            finish();
        } else {
            fail(state == TcpState.SYN_RECEIVED && listener == null ? TcpFailure.REFUSED : TcpFailure.RESET);
        }
    }

    /** Has the other side show that it means it (RFC 5961 sections 3 and 4). */
    private void challenge() {
        if (challenges.allows(stack.now())) {
            receiver.acknowledgeAtOnce();
        }
    }

    /** Returns whether the rest of the segment counts. */
    private boolean takeAcknowledgment(Segment segment) {
        int acknowledgment = segment.acknowledgment;
        boolean isNewer = Sequence.isAfter(acknowledgment, sender.next());
        if (state == TcpState.SYN_RECEIVED) {
            if (acknowledgment != sender.next()) {
                stack.reset(ends, acknowledgment, 0);
                return false;
            }
            established();
        }
        if (isNewer
                || Sequence.isBefore(
                        acknowledgment,
                        sender.unacknowledged() - Math.max(1, sender.window().widest()))) {
            challenge(); // RFC 5961 section 5
            return false;
        }
        sender.heard();
        if (receiver.isRetracted()) {
            sender.window().rewind(segment.sequence);
        }
        sender.window().take(segment);
        if (!Sequence.isBefore(acknowledgment, sender.unacknowledged())) {
            var _ = sender.acknowledge(segment, stack.now());
        }
        if (sender.isEndAcknowledged()) {
            takeOwnEnd();
        }
        return state != TcpState.CLOSED;
    }

    private void takeOwnEnd() {
        switch (state) {
            case FIN_WAIT_1 -> {
                state = TcpState.FIN_WAIT_2;
                if (isReadingOver) {
                    afterwards = stack.now() + AFTERWARDS;
                }
            }
            case CLOSING -> waitAfterwards();
            case LAST_ACK -> finish();
            default -> {}
        }
    }

    private void takeData(Segment segment) {
        boolean isOpen = state == TcpState.ESTABLISHED || state == TcpState.FIN_WAIT_1 || state == TcpState.FIN_WAIT_2;
        if (segment.dataLength > 0 && isOpen) {
            if (isReadingOver) {
                abort(); // nobody will read it
                return;
            }
            receiver.take(segment, stack.now());
        }
        if (segment.has(TcpHeader.FLAG_FIN)) {
            hasEnd = true;
            endSequence = segment.sequence + segment.dataLength;
            receiver.acknowledgeAtOnce();
        }
        if (isEndDue()) {
            takeEnd();
        } else if (state == TcpState.TIME_WAIT) {
            waitAfterwards();
        }
    }

    private boolean isEndNext() {
        return hasEnd && !isEndRead && endSequence == receiver.next();
    }

    /** Acknowledging a FIN acknowledges all data, so it waits while some is provisional. */
    private boolean isEndDue() {
        return isEndNext() && !receiver.isWithholding();
    }

    private void takeEnd() {
        isEndRead = true;
        receiver.takeEnd();
        switch (state) {
            case SYN_RECEIVED, ESTABLISHED -> state = TcpState.CLOSE_WAIT;
            case FIN_WAIT_1 -> state = TcpState.CLOSING;
            case FIN_WAIT_2 -> waitAfterwards();
            default -> {}
        }
    }

    private void waitAfterwards() {
        state = TcpState.TIME_WAIT;
        afterwards = stack.now() + AFTERWARDS;
        sender.clear();
    }

    /** A router, or the other host, says that packets are too big or do not arrive. */
    void takeError(int sequence, @Nullable TcpFailure reason, int mtu) {
        boolean isOwn =
                !Sequence.isBefore(sequence, sender.unacknowledged()) && Sequence.isBefore(sequence, sender.next());
        if (!isOwn) {
            return; // somebody guesses (RFC 5927)
        }
        if (reason == null) {
            int headers = stack.headers(ends) + extensions.bytes();
            sender.shrink(Math.max(LEAST_SEGMENT, mtu - headers), stack.now());
            settle();
        } else if (state == TcpState.SYN_SENT) {
            fail(reason);
            changed.run();
        }
    }

    // ------------------------------------------------------------------ time and ends

    long due() {
        if (state == TcpState.CLOSED) {
            return memory.due(); // it may hold unread data
        }
        if (isEndDue()) {
            return 0;
        }
        long housekeeping = Math.min(Math.min(afterwards, questionDue()), Math.min(spareDue(), memory.due()));
        return Math.min(housekeeping, Math.min(sender.due(), receiver.due()));
    }

    private long spareDue() {
        boolean hasSpare = sender.hasSpareMemory() || receiver.buffer().isSpare();
        return hasSpare ? keepAlive.lastHeard() + (memory.isScarce() ? IDLE_UNDER_PRESSURE : IDLE) : NEVER;
    }

    private void releaseSpare() {
        if (sender.hasSpareMemory()) {
            sender.releaseMemory();
        }
        if (receiver.buffer().isSpare()) {
            receiver.buffer().truncate(0);
        }
    }

    private long questionDue() {
        boolean isAsked = state == TcpState.ESTABLISHED || state == TcpState.CLOSE_WAIT;
        return isAsked ? keepAlive.due() : NEVER;
    }

    void tick() {
        long now = stack.now();
        boolean isWriterDue = now >= memory.due() && memory.takeStarvedWriter();
        if (now >= memory.due() && !memory.check(now)) {
            failure = TcpFailure.RESET;
            abort();
            return;
        }
        if (state == TcpState.CLOSED) {
            settle();
            return;
        }
        if (now >= afterwards) {
            finish();
            changed.run();
            return;
        }
        if (now >= spareDue()) {
            releaseSpare();
        }
        if (now >= questionDue()) {
            keepAlive.ask();
            output.send(TcpHeader.FLAG_ACK, sender.unacknowledged() - 1);
        }
        if (!sender.tick(now) || keepAlive.isHopeless()) {
            fail(TcpFailure.TIMED_OUT);
            changed.run();
            return;
        }
        boolean isEndNew = isEndDue();
        if (isEndNew) {
            takeEnd();
        }
        conclude();
        if (isEndNew || isWriterDue) {
            changed.run();
        }
    }

    /** The last step after a segment or a timer. */
    private void conclude() {
        acknowledgeIfDue();
        if (state == TcpState.TIME_WAIT && !memory.admitsTimeWait()) {
            finish();
        } else {
            settle();
        }
    }

    /** Brings its account with the budget, its place in line and its timer up to date. */
    private void settle() {
        memory.update(state == TcpState.CLOSED, stack.now());
        if (sender.isAwaitingOutlet()) {
            stack.awaitRoom(this);
        }
        stack.timers().set(this);
    }

    /** There is room for data. */
    void resume() {
        sender.transmit(stack.now());
        settle();
    }

    private void acknowledgeIfDue() {
        if (state != TcpState.CLOSED && state != TcpState.SYN_SENT && receiver.isAcknowledgmentDue(stack.now())) {
            output.send(TcpHeader.FLAG_ACK, sequenceWithoutData());
        }
    }

    /**
     * The sequence number of a segment without data. A window may shrink below what is under way (RFC 9293 section 3.8.6), and the other side
     * ignores what lies beyond it, with the acknowledgment there: both would wait for each other.
     */
    private int sequenceWithoutData() {
        int end = sender.unacknowledged() + sender.window().bytes();
        return Sequence.isAfter(sender.next(), end) ? end : sender.next();
    }

    private void fail(TcpFailure reason) {
        failure = reason;
        finish();
    }

    /** Ends it without telling anybody. Unread data stays readable. */
    void finish() {
        state = TcpState.CLOSED;
        afterwards = NEVER;
        sender.clear();
        receiver.commitAll(stack.now());
        stack.forget(this);
        settle();
        if (listener != null) {
            listener.ended(this);
        }
    }
}
