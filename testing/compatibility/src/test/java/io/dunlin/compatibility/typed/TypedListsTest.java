package io.dunlin.compatibility.typed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that the comparison reports each kind of difference. */
class TypedListsTest {
    private static final String RUN = "command overlay-node run";
    private static final String NEEDS = RUN + " needs --config";
    private static final TypedLists LISTS = new TypedLists(List.of(RUN, NEEDS), List.of(RUN + " --new"));

    @Test
    void reportsNothingIfTheProgramMatchesTheLists() {
        assertThat(LISTS.changes(Set.of(RUN, NEEDS, RUN + " --new"))).isEmpty();
    }

    @Test
    void reportsARemovedLine() {
        assertThat(LISTS.changes(Set.of(NEEDS, RUN + " --new"))).containsExactly("gone: " + RUN);
    }

    @Test
    void reportsAnUnlistedLine() {
        assertThat(LISTS.changes(Set.of(RUN, NEEDS, RUN + " --new", "node.yaml key")))
                .containsExactly("new, add it to typed.txt: node.yaml key");
    }

    @Test
    void reportsAnObsoleteUnreleasedLine() {
        assertThat(LISTS.changes(Set.of(RUN, NEEDS)))
                .containsExactly(
                        "neither released nor in the current program, remove it from typed.txt: " + RUN + " --new");
    }

    @Test
    void reportsANewlyRequiredFlag() {
        assertThat(LISTS.changes(Set.of(RUN, NEEDS, RUN + " --new", RUN + " needs --new")))
                .containsExactly("was optional and is now required: " + RUN + " needs --new");
    }

    @Test
    void aFlagMayBecomeRepeatableButNotTheReverse() {
        String once = RUN + " --join VALUE";
        String repeated = once + "...";
        assertThat(new TypedLists(List.of(once), List.of(repeated)).changes(Set.of(repeated)))
                .isEmpty();
        assertThat(new TypedLists(List.of(repeated), List.of(once)).changes(Set.of(once)))
                .containsExactly("gone: " + repeated);
    }

    @Test
    void acceptsAFlagThatBecomesOptional() {
        assertThat(LISTS.changes(Set.of(RUN, RUN + " --new"))).isEmpty();
    }
}
