package io.dunlin.compatibility.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.UserDocs;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that the comparison reports each kind of difference. */
class TypedListsTest {
    private static final String RUN = "command overlay-node run";
    private static final String NEEDS = RUN + " needs --config";
    private static final String INFO = "exit 0 overlay-node info";
    private static final TypedLists LISTS = new TypedLists(List.of(RUN, NEEDS), List.of(INFO));

    @Test
    void reportsNothingIfTheProgramMatchesTheLists() {
        assertThat(LISTS.changes(Set.of(RUN, NEEDS, INFO))).isEmpty();
    }

    @Test
    void reportsARemovedLine() {
        assertThat(LISTS.changes(Set.of(NEEDS, INFO))).containsExactly("gone: " + RUN);
    }

    @Test
    void aNewNameNeedsNoLine() {
        assertThat(LISTS.changes(Set.of(RUN, NEEDS, INFO, "node.yaml key"))).isEmpty();
    }

    @Test
    void reportsARequestThatTheScriptDoesNotSend() {
        assertThat(LISTS.changes(Set.of(RUN, NEEDS, INFO, "request {}")))
                .containsExactly("new, add it to typed.txt: request {}");
    }

    @Test
    void reportsAScriptedCommandWithAnotherResult() {
        assertThat(LISTS.changes(Set.of(RUN, NEEDS)))
                .containsExactly("has another result now, correct it in typed.txt: " + INFO);
    }

    @Test
    void reportsANewlyRequiredFlag() {
        assertThat(LISTS.changes(Set.of(RUN, NEEDS, INFO, RUN + " needs --new")))
                .containsExactly("was optional and is now required: " + RUN + " needs --new");
    }

    @Test
    void aFlagMayBecomeRepeatableButNotTheReverse() {
        String once = RUN + " --join VALUE";
        String repeated = once + "...";
        assertThat(new TypedLists(List.of(once), List.of()).changes(Set.of(repeated)))
                .isEmpty();
        assertThat(new TypedLists(List.of(repeated), List.of()).changes(Set.of(once)))
                .containsExactly("gone: " + repeated);
    }

    @Test
    void acceptsAFlagThatBecomesOptional() {
        assertThat(LISTS.changes(Set.of(RUN, INFO))).isEmpty();
    }

    @Test
    void onlyANameThatTheDocsShowIsPromised() {
        var docs = new UserDocs("Pass `--join-all` or `--name`, and read the size of `dunlin-pod`.", "", "vni: {}");
        var shown = List.of(RUN + " --name VALUE", "prints network ls networks[].vni", "helm name dunlin-pod");
        var others = List.of(RUN + " --join VALUE...", "prints ipam ls pools[].size", "helm name dunlin-key");
        assertThat(shown).allMatch(line -> TypedLists.isDocumented(line, docs));
        assertThat(others).noneMatch(line -> TypedLists.isDocumented(line, docs));
    }
}
