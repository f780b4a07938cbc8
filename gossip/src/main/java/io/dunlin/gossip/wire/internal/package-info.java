/**
 * The messages of hashicorp/memberlist and their wire format in packets and streams, for protocol versions 1 to 5. This
 * package only converts between bytes and records. It uses no clocks or sockets, and depends only on the JDK.
 *
 * <p>From the bottom up, the layers are {@linkplain io.dunlin.gossip.wire.internal.MessageCodec a single message} in
 * MessagePack, {@linkplain io.dunlin.gossip.wire.internal.PacketCodec a packet} of several messages,
 * {@linkplain io.dunlin.gossip.wire.internal.StreamCodec a message on a stream}, and
 * {@linkplain io.dunlin.gossip.wire.internal.StreamFramer stream framing}. The packet and stream codecs compress (LZW), encrypt,
 * and prepend the cluster's label. Keys come from a {@link io.dunlin.gossip.wire.KeyRing}, optionally combined with
 * {@linkplain io.dunlin.gossip.wire.internal.RotatingKeys rotating keys}.
 *
 * <p>All input is treated as hostile. Every length has a named limit, and memory is never allocated for a declared
 * length before the bytes are present. Invalid input yields a {@link io.dunlin.gossip.wire.internal.Refused} reason, either
 * directly or in a {@link io.dunlin.gossip.wire.internal.ProtocolException}. docs/adr/0014 explains why the codec is implemented
 * here, and where it is stricter than memberlist.
 *
 * <p><b>This package is low-level.</b> It is for programs that encode messages themselves. Others need only {@link
 * io.dunlin.gossip.wire.Bytes} and {@link io.dunlin.gossip.wire.KeyRing}.
 */
@NullMarked
package io.dunlin.gossip.wire.internal;

import org.jspecify.annotations.NullMarked;
