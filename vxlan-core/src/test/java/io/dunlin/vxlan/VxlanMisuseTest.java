package io.dunlin.vxlan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.io.internal.MemoryUnderlay;
import io.dunlin.vxlan.io.internal.NioPoller;
import io.dunlin.vxlan.io.internal.NioUdpSocket;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpPacket;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.Vni;
import io.dunlin.vxlan.wire.internal.Fragmenter;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Makes a caller's mistakes with the portable types. Each must work, or fail at once with its cause. */
class VxlanMisuseTest {
    private static final IpAddress HOST = IpAddress.parse("127.0.0.1");
    private static final Vni VNI = new Vni(1);

    private final PacketBatch batch = new PacketBatch(4, 1500);
    private final MemoryDevice device = new MemoryDevice("web", 1450);

    @Test
    @SuppressWarnings("NullAway")
    void nullIsRejectedByName() throws IOException {
        fails("device", () -> new Route.Local(null, 0));
        fails("vtep", () -> new Route.Remote(null));
        fails("reason", () -> new Route.Drop(null));
        fails("reason", () -> batch.drop(batch.append(1), null));
        fails("route", () -> ForwardingTable.empty().with(edit -> edit.putRoute(VNI, HOST, null)));
        fails("value", () -> AddressMap.empty().edit().put(0, 0, 0, null));
        fails("encrypting", () -> new VxlanDecap(1, null));
        fails("passes", () -> new MemoryUnderlay(null));
        fails("signal", () -> device.signalTo(null));
        try (var poller = new NioPoller()) {
            fails("duty", () -> poller.add(device, null));
        }
    }

    @Test
    void useAfterCloseOrCommitNamesItsCause() throws IOException {
        int index = batch.append(1);
        batch.close();
        batch.close();
        fails("the batch is closed", batch::nextStart);
        fails("closed batch", () -> batch.address(index));

        var poller = new NioPoller();
        poller.close();
        poller.close();
        poller.raise();
        fails("the poller is closed", () -> poller.add(device, _ -> 0));

        AddressMap.Edit<String> edit = AddressMap.<String>empty().edit();
        var _ = edit.commit();
        fails("committed", edit::commit);
        fails("committed", () -> edit.get(0, 0, 0));
        fails("committed", () -> edit.put(0, 0, 0, "late"));
        fails("committed", () -> edit.remove(0, 0, 0));
    }

    @Test
    void heapMemoryHasNoAddress() {
        fails("heap", Memory.of(new byte[8])::address);
    }

    @Test
    void aClosedSocketNeitherSendsNorReceives() throws IOException {
        for (UdpBatchSocket socket : List.of(
                new MemoryUnderlay((_, _) -> true).open(HOST, 4789),
                NioUdpSocket.open(new InetSocketAddress(HOST.toInetAddress(), 0)))) {
            socket.close();
            socket.close();
            batch.clear();
            batch.setPeer(batch.append(1), HOST.high(), HOST.low());
            socket.send(batch, 0, 1);
            assertThat(batch.dropReason(0)).isEqualTo(DropReason.UNDERLAY_REFUSED);
            assertThatThrownBy(() -> socket.receive(batch)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aPacketKeepsItsPayloadWhenTheArrayIsReused() {
        byte[] payload = {7};
        var packet = new IpPacket(HOST, HOST, 253, ByteBuffer.wrap(payload));
        payload[0] = 0;
        assertThat(packet.payload().get()).isEqualTo((byte) 7);
    }

    @Test
    void anMtuWithoutRoomForDataYieldsNoFragments() {
        IpPacket packet = IpPacket.udp(HOST, 1, HOST, 2, new byte[100]);
        fails(
                "expected at least 28",
                () -> new Fragmenter(27, 0).cut(packet, _ -> {
                    throw new AssertionError("an empty fragment");
                }));
    }

    @Test
    void aReadMayWaitForever() throws InterruptedException {
        try (device) {
            device.send(batch, batch.append(40), 1);
            assertThat(device.read(ByteBuffer.allocate(40), ChronoUnit.FOREVER.getDuration()))
                    .isEqualTo(40);
        }
    }

    @Test
    void aDeviceClosesEvenIfItsDelegateThrows() {
        device.handOver((PacketDevice) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PacketDevice.class}, (_, method, _) -> {
                    if (method.getName().equals("close")) {
                        throw new IllegalStateException("the delegate failed");
                    }
                    return true;
                }));
        fails("the delegate failed", device::close);
        fails("is closed", () -> device.read(ByteBuffer.allocate(40)));
    }

    private static void fails(String cause, ThrowingCallable mistake) {
        assertThatThrownBy(mistake).hasMessageContaining(cause);
    }
}
