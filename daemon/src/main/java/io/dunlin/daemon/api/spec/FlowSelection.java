package io.dunlin.daemon.api.spec;

import io.dunlin.node.FlowFilter;
import io.dunlin.node.FlowVerdict;
import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The filters of {@code flows} and {@code trace}. Each is null if it is not given.
 *
 * @param endpoint an endpoint on either side
 * @param service a service on either side
 * @param verdict verdicts, separated by commas; {@code refused} stands for all that did not pass
 */
public record FlowSelection(
        @Nullable String endpoint,
        @Nullable String service,
        @Nullable String verdict) {
    private static final String REFUSED = "refused";

    /**
     * Returns the filter.
     *
     * @throws BadInput if a verdict is unknown
     */
    public FlowFilter toFilter() {
        FlowFilter filter = endpoint == null ? FlowFilter.ALL : FlowFilter.ALL.endpoint(endpoint);
        filter = service == null ? filter : filter.service(service);
        return verdict == null
                ? filter
                : filter.verdicts(Stream.of(verdict.split(",", -1))
                        .flatMap(word -> parse(word.strip()).stream())
                        .toArray(FlowVerdict[]::new));
    }

    private static List<FlowVerdict> parse(String word) {
        List<FlowVerdict> found = Stream.of(FlowVerdict.values())
                .filter(each ->
                        word.equalsIgnoreCase(each.text()) || word.equalsIgnoreCase(REFUSED) && each.isRefused())
                .toList();
        if (found.isEmpty()) {
            String known =
                    Stream.of(FlowVerdict.values()).map(FlowVerdict::text).collect(Collectors.joining(", "));
            throw new BadInput("unknown verdict \"" + word + "\": expected " + known + " or " + REFUSED);
        }
        return found;
    }
}
