package io.dunlin.links.envelope;

import io.dunlin.gossip.hooks.Fields;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.ProtocolException;
import io.dunlin.gossip.wire.internal.Refused;
import io.dunlin.links.envelope.LinkMessage.CheckReport;
import io.dunlin.links.envelope.LinkMessage.CheckRequest;
import io.dunlin.links.envelope.LinkMessage.Open;
import io.dunlin.links.envelope.LinkMessage.Opened;
import io.dunlin.links.envelope.LinkMessage.Referral;
import java.net.InetSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and decodes the messages on a link. The link itself delimits, encrypts and authenticates them.
 * <pre>
 *   [0] envelope
 *   [1] as home (1)                                                                           Open
 *   [2] accepted (1)                                                                          Opened
 *   [3] token (16) │ ports (1) │ gossip address │ list of at most one data-path address       CheckRequest
 *   [4] observed address │ dialed (1) │ undialable (1) │ untestable (1) │ list of names       CheckReport
 *   [5] list of addresses                                                                     Referral
 * </pre>
 */
public final class LinkMessageCodec {
    private static final byte ENVELOPE = 0;
    private static final byte OPEN = 1;
    private static final byte OPENED = 2;
    private static final byte CHECK_REQUEST = 3;
    private static final byte CHECK_REPORT = 4;
    private static final byte REFERRAL = 5;

    private LinkMessageCodec() {}

    public static byte[] encode(LinkMessage message) {
        var out = ByteBuffer.allocate(maxLength(message));
        switch (message) {
            case Envelope envelope -> envelope.write(out.put(ENVELOPE));
            case Open open -> out.put(OPEN).put((byte) (open.asHome() ? 1 : 0));
            case Opened opened -> out.put(OPENED).put((byte) (opened.isAccepted() ? 1 : 0));
            case CheckRequest request -> {
                out.put(CHECK_REQUEST).put(request.token().array()).put((byte) request.ports());
                Fields.putAddress(out, request.gossip());
                Fields.putAddresses(out, request.dataPath() == null ? List.of() : List.of(request.dataPath()));
            }
            case CheckReport report -> {
                Fields.putAddress(out.put(CHECK_REPORT), report.observed());
                out.put((byte) report.dialed()).put((byte) report.undialable()).put((byte) report.untestable());
                out.put((byte) report.membersWithoutSupport().size());
                report.membersWithoutSupport().forEach(name -> Fields.putName(out, name));
            }
            case Referral referral -> Fields.putAddresses(out.put(REFERRAL), referral.homes());
        }
        return out.hasRemaining() ? Arrays.copyOf(out.array(), out.position()) : out.array();
    }

    private static int maxLength(LinkMessage message) {
        return switch (message) {
            case Envelope envelope -> 1 + envelope.length();
            case Open _, Opened _ -> 2;
            case CheckRequest _ -> 3 + PortFrame.TOKEN_LENGTH + 2 * Fields.MAX_ADDRESS;
            case CheckReport report ->
                5 + Fields.MAX_ADDRESS + 256 * report.membersWithoutSupport().size();
            case Referral referral -> 2 + Fields.MAX_ADDRESS * referral.homes().size();
        };
    }

    public static LinkMessage decode(byte[] message) throws ProtocolException {
        var in = ByteBuffer.wrap(message);
        try {
            return switch (in.get()) {
                case ENVELOPE -> Envelope.read(in);
                case OPEN -> new Open(in.get() != 0);
                case OPENED -> new Opened(in.get() != 0);
                case CHECK_REQUEST -> checkRequest(in);
                case CHECK_REPORT ->
                    new CheckReport(
                            Fields.address(in),
                            in.get() & 0xff,
                            in.get() & 0xff,
                            in.get() & 0xff,
                            Fields.list(in, CheckReport.MAX_NAMES, Fields::name));
                case REFERRAL -> new Referral(Fields.list(in, Referral.MAX_ADDRESSES, Fields::address));
                default -> throw new ProtocolException(Refused.UNKNOWN_TYPE, "unknown link message " + message[0]);
            };
        } catch (BufferUnderflowException _) {
            throw new ProtocolException(Refused.TRUNCATED, "link message is truncated");
        }
    }

    private static CheckRequest checkRequest(ByteBuffer in) throws ProtocolException {
        Bytes token = Bytes.wrap(Fields.bytes(in, PortFrame.TOKEN_LENGTH));
        int ports = in.get() & 0xff;
        InetSocketAddress gossip = Fields.address(in);
        List<InetSocketAddress> dataPath = Fields.list(in, 1, Fields::address);
        return new CheckRequest(token, ports, gossip, dataPath.isEmpty() ? null : dataPath.getFirst());
    }
}
