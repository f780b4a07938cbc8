package io.dunlin.ipam;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dunlin.ipam.Command.ClaimAddress;
import io.dunlin.ipam.Command.ClaimNumber;
import io.dunlin.ipam.Command.ClaimSubnet;
import io.dunlin.ipam.Command.ReleaseAddress;
import io.dunlin.ipam.Command.ReleaseNumber;
import io.dunlin.ipam.Command.ReleaseSubnet;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The bytes of a {@link Journal}: a state, and the changes since. Values are written as in {@link StateFormat}.
 * <pre>
 * "DUNLINIJ" │ version (1) │ length of the state (4) │ state │ entries
 * entry: length of the commands (2) │ its complement (2) │ commands │ CRC-32C of the commands (4)
 * command: type (1) │ requester │ time in ms (8) │ by type:
 *     1 claim a subnet: its plan            2 release it: subnet
 *     3 claim an address, 4 release it: subnet, address
 *     5 claim a number, 6 release it: space (1): 0 VNI, 1 TCP, 2 UDP, 3 SCTP │ number (4)
 * </pre>
 *
 * <p>A request is stored as the claim of what it was granted, so a later version restores the same values even if it would
 * choose others. Only the last entry may be incomplete, because its request has not returned.
 */
final class JournalFormat {
    private static final byte[] MAGIC = "DUNLINIJ".getBytes(US_ASCII);
    private static final int VERSION = 1;
    private static final int HEADER = 2 * Short.BYTES;

    private static final int CLAIM_SUBNET = 1;
    private static final int RELEASE_SUBNET = 2;
    private static final int CLAIM_ADDRESS = 3;
    private static final int RELEASE_ADDRESS = 4;
    private static final int CLAIM_NUMBER = 5;
    private static final int RELEASE_NUMBER = 6;

    /** The number spaces, indexed by their encoding. */
    private static final List<NumberSpace> SPACES =
            List.of(NumberSpace.VNI, NumberSpace.TCP_PORT, NumberSpace.UDP_PORT, NumberSpace.SCTP_PORT);

    private JournalFormat() {}

    static boolean isJournal(byte[] bytes) {
        return bytes.length >= MAGIC.length && Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    }

    static byte[] start(IpamState state) {
        byte[] whole = state.toBytes();
        return ByteBuffer.allocate(MAGIC.length + 1 + Integer.BYTES + whole.length)
                .put(MAGIC)
                .put((byte) VERSION)
                .putInt(whole.length)
                .put(whole)
                .array();
    }

    /** Returns the claims and releases that have the same effect as a command that was granted the value. */
    static List<Command<?>> effects(Command<?> command, Object value) {
        Requester requester = command.requester();
        long now = command.nowMillis();
        return switch (command) {
            case Command.RequestSubnet _ -> List.of(new ClaimSubnet(requester, AddressPlan.of((Subnet) value), now));
            case Command.RequestSubnetPair _ ->
                List.of(
                        new ClaimSubnet(requester, AddressPlan.of(((SubnetPair) value).ipv4()), now),
                        new ClaimSubnet(requester, AddressPlan.of(((SubnetPair) value).ipv6()), now));
            case Command.RequestAddress request ->
                List.of(new ClaimAddress(requester, request.subnet(), (Address) value, now));
            case Command.RequestNumber request ->
                List.of(new ClaimNumber(requester, request.space(), (Integer) value, now));
            case ClaimSubnet _, ReleaseSubnet _, ClaimAddress _, ReleaseAddress _, ClaimNumber _, ReleaseNumber _ ->
                List.of(command);
        };
    }

    static byte[] encode(List<Command<?>> effects) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        for (Command<?> effect : effects) {
            write(effect, out);
        }
        return frame(bytes.toByteArray());
    }

    static byte[] frame(byte[] commands) {
        return ByteBuffer.allocate(HEADER + commands.length + Integer.BYTES)
                .putShort((short) commands.length)
                .putShort((short) ~commands.length)
                .put(commands)
                .putInt(StateFormat.checksum(commands, commands.length))
                .array();
    }

    private static void write(Command<?> effect, DataOutputStream out) throws IOException {
        switch (effect) {
            case ClaimSubnet claim -> StateFormat.write(claim.plan(), begin(CLAIM_SUBNET, effect, out));
            case ReleaseSubnet release -> StateFormat.write(release.subnet(), begin(RELEASE_SUBNET, effect, out));
            case ClaimAddress claim -> write(claim.subnet(), claim.address(), begin(CLAIM_ADDRESS, effect, out));
            case ReleaseAddress release ->
                write(release.subnet(), release.address(), begin(RELEASE_ADDRESS, effect, out));
            case ClaimNumber claim -> write(claim.space(), claim.number(), begin(CLAIM_NUMBER, effect, out));
            case ReleaseNumber release -> write(release.space(), release.number(), begin(RELEASE_NUMBER, effect, out));
            default -> throw new IllegalArgumentException(effect + " is neither a claim nor a release");
        }
    }

    private static DataOutputStream begin(int type, Command<?> command, DataOutputStream out) throws IOException {
        out.writeByte(type);
        StateFormat.write(command.requester().utf8(), out);
        out.writeLong(command.nowMillis());
        return out;
    }

    private static void write(Subnet subnet, Address address, DataOutputStream out) throws IOException {
        StateFormat.write(subnet, out);
        StateFormat.write(address, out);
    }

    private static void write(NumberSpace space, int number, DataOutputStream out) throws IOException {
        out.writeByte(SPACES.indexOf(space));
        out.writeInt(number);
    }

    /** Restores the state and its changes from bytes for which {@link #isJournal} holds. */
    static IpamState decode(byte[] bytes, UsageListener listener) throws MalformedStateException {
        ByteBuffer in = ByteBuffer.wrap(bytes).position(MAGIC.length);
        try {
            int version = in.get() & 0xff;
            StateFormat.check(version == VERSION, "it has version " + version + ": expected " + VERSION);
            var whole = new byte[StateFormat.count(in, 1)];
            in.get(whole);
            IpamState state = IpamState.read(whole, listener);
            for (ByteBuffer entry = nextEntry(in); entry.hasRemaining(); entry = nextEntry(in)) {
                while (entry.hasRemaining()) {
                    state.apply(read(entry)).orElseThrow();
                }
            }
            return state;
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            throw new MalformedStateException("the journal is malformed before byte " + in.position() + ": " + e);
        }
    }

    /** Returns the commands of the next entry, or none at the end. A crash can leave a part of an entry there, or zeros. */
    private static ByteBuffer nextEntry(ByteBuffer in) {
        if (in.remaining() < HEADER
                || IntStream.range(in.position() + HEADER, in.limit()).allMatch(at -> in.get(at) == 0)) {
            return ByteBuffer.allocate(0);
        }
        short length = in.getShort();
        StateFormat.check(length > 0 && in.getShort() == (short) ~length, "an entry has a corrupt length");
        if (in.remaining() < length + Integer.BYTES) {
            return ByteBuffer.allocate(0);
        }
        var commands = new byte[length];
        in.get(commands);
        boolean isIntact = in.getInt() == StateFormat.checksum(commands, length);
        StateFormat.check(isIntact || !in.hasRemaining(), "an entry has a wrong checksum");
        return ByteBuffer.wrap(commands, 0, isIntact ? length : 0);
    }

    private static Command<?> read(ByteBuffer in) {
        int type = in.get();
        Requester requester = StateFormat.readRequester(in);
        long now = in.getLong();
        return switch (type) {
            case CLAIM_SUBNET -> new ClaimSubnet(requester, StateFormat.readPlan(in), now);
            case RELEASE_SUBNET -> new ReleaseSubnet(requester, StateFormat.readSubnet(in), now);
            case CLAIM_ADDRESS ->
                new ClaimAddress(requester, StateFormat.readSubnet(in), StateFormat.readAddress(in), now);
            case RELEASE_ADDRESS ->
                new ReleaseAddress(requester, StateFormat.readSubnet(in), StateFormat.readAddress(in), now);
            case CLAIM_NUMBER -> new ClaimNumber(requester, readSpace(in), in.getInt(), now);
            case RELEASE_NUMBER -> new ReleaseNumber(requester, readSpace(in), in.getInt(), now);
            default -> throw new IllegalArgumentException("unknown command " + type);
        };
    }

    private static NumberSpace readSpace(ByteBuffer in) {
        int index = in.get() & 0xff;
        StateFormat.check(index < SPACES.size(), "unknown number space " + index);
        return SPACES.get(index);
    }
}
