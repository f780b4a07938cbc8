package io.dunlin.gossip;

import io.dunlin.gossip.table.Entry;
import io.dunlin.gossip.table.RowRange;
import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.table.TableMessage.Busy;
import io.dunlin.gossip.table.TableMessage.Fetch;
import io.dunlin.gossip.table.TableMessage.Rows;
import io.dunlin.gossip.table.TableMessage.Want;
import java.util.ArrayList;

/**
 * Handles fetch requests for table rows. The server is stateless with respect to requesters: each request specifies a
 * start version and gets a single response.
 */
final class RowServer {
    /**
     * The maximum number of fetch responses in flight. Further requests get a busy response, so that the requester
     * retries later or tries another member.
     */
    private static final int MAX_IN_FLIGHT = 8;

    /** The space needed to encode the largest possible row update together with a range header, in bytes. */
    private static final int MIN_SPACE = TableCodec.MAX_VALUE + TableCodec.MAX_KEY + TableCodec.MAX_TABLE + 512;

    private final TablePeers peers;
    private final TableStore store;
    private int inFlight;

    RowServer(TablePeers peers, TableStore store) {
        this.peers = peers;
        this.store = store;
    }

    void fetch(Fetch fetch) {
        if (!peers.isMember(fetch.sender())) {
            return;
        }
        if (inFlight == MAX_IN_FLIGHT) {
            peers.send(fetch.sender(), new Busy(peers.localName(), fetch.request()));
            return;
        }
        byte[] answer = TableCodec.encode(answer(fetch));
        int before = inFlight++;
        try {
            peers.send(fetch.sender(), answer, _ -> inFlight = Math.max(0, inFlight - 1));
        } catch (RuntimeException | Error e) {
            inFlight = before;
            throw e;
        }
    }

    private Rows answer(Fetch fetch) {
        var ranges = new ArrayList<RowRange>();
        int space = TableCodec.MAX_ROWS;
        for (Want want : fetch.wants()) {
            Replica replica = store.replica(want.owner());
            if (replica == null) {
                continue;
            }
            RowRange range = replica.rows().range(want, space - TableCodec.rangeSize(want.owner()));
            if (range != null) {
                ranges.add(range);
                space -= TableCodec.rangeSize(want.owner());
                for (Entry entry : range.entries()) {
                    space -= TableCodec.entrySize(entry);
                }
                if (space < MIN_SPACE) {
                    break;
                }
            }
        }
        return new Rows(peers.localName(), fetch.request(), ranges);
    }
}
