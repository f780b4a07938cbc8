package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import org.jspecify.annotations.Nullable;

/**
 * One message of a packet capture. Fields that do not apply are null, and are omitted from the JSON.
 *
 * @param bytes the number of bytes of the pcapng file that follow this line; set in all messages but the last
 * @param end true in the last message
 * @param packets the number of packets in the file; set only in the last message
 * @param dropped the number of packets that did not fit into the capture's buffer; set only in the last message
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record CaptureReply(
        @Nullable Integer bytes,
        @Nullable Boolean end,
        @Nullable Long packets,
        @Nullable Long dropped) {
    public static CaptureReply ofTotals(long packets, long dropped) {
        return new CaptureReply(null, true, packets, dropped);
    }
}
