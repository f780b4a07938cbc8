package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * One message of a packet capture. Fields that do not apply are null, and are omitted from the JSON.
 *
 * @param data the next bytes of the pcapng file, in Base64; set in all messages but the last
 * @param end true in the last message
 * @param packets the number of packets in the file; set only in the last message
 * @param dropped the number of packets that did not fit into the capture's buffer; set only in the last message
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record CaptureReply(
        @Nullable String data,
        @Nullable Boolean end,
        @Nullable Long packets,
        @Nullable Long dropped) {
    /** Returns a message with the first {@code length} bytes of the buffer. */
    public static CaptureReply ofData(byte[] buffer, int length) {
        return new CaptureReply(Base64.getEncoder().encodeToString(Arrays.copyOf(buffer, length)), null, null, null);
    }

    public static CaptureReply ofTotals(long packets, long dropped) {
        return new CaptureReply(null, true, packets, dropped);
    }
}
