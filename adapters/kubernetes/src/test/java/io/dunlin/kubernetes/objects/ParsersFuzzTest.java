package io.dunlin.kubernetes.objects;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads each input as a list, a watch and a saved view. Every object that is accepted must survive being saved. */
class ParsersFuzzTest {
    @FunctionalInterface
    private interface Parser {
        void read(ByteArrayInputStream in) throws IOException;
    }

    @FuzzTest
    void readsAnyBytes(byte[] data) throws IOException {
        for (Resource resource : List.of(Resource.services("shop"), Resource.slices("shop"))) {
            var objects = new ArrayList<ApiObject>();
            attempt(data, in -> ListPage.read(in, resource.kind(), objects::add));
            attempt(data, in -> SavedView.read(in, List.of(resource)).values().forEach(objects::addAll));
            attempt(data, in -> {
                try (var events = new WatchEvents(in, resource.kind())) {
                    for (var event = events.next(); event.isPresent(); event = events.next()) {
                        if (event.get() instanceof WatchEvents.Changed changed) {
                            objects.add(changed.object());
                        }
                    }
                }
            });

            var saved = new ByteArrayOutputStream();
            SavedView.write(saved, Map.of(resource, objects));
            assertThat(SavedView.read(new ByteArrayInputStream(saved.toByteArray()), List.of(resource)))
                    .isEqualTo(Map.of(resource, objects));
        }
    }

    private static void attempt(byte[] data, Parser parser) throws IOException {
        try {
            parser.read(new ByteArrayInputStream(data));
        } catch (ProtocolException | LimitException e) {
            assertThat(e.getMessage()).matches("expected .*|.* more than .*");
        }
    }
}
