package io.dunlin.engine.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FiltersTest {
    private static Filters parse(String json) {
        return Filters.parse(json.replace('\'', '"'));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'name':['we','db']}", "{'name':{'we':true,'db':true},'id':{}}"})
    void oneValueOfEachKeyMustMatch(String json) {
        Filters filters = parse(json);
        assertThat(filters.matchesPrefix("name", "web")).isTrue();
        assertThat(filters.matches("name", "web")).isFalse();
        assertThat(filters.matches("name", "db")).isTrue();
        assertThat(filters.matches("id", "anything")).isTrue();
    }

    @Test
    void everyLabelMustMatch() {
        Filters filters = parse("{'label':['a','b=1=2']}");
        assertThat(filters.matchesLabels("label", Map.of("a", "", "b", "1=2"))).isTrue();
        assertThat(filters.matchesLabels("label", Map.of("a", "", "b", "1"))).isFalse();
        assertThat(filters.matchesLabels("label", Map.of("b", "1=2"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{", "[]", "{'name':'a'}", "{'name':[1]}", "{'name':{'a':1}}", "{'color':['red']}"})
    void anythingElseIsABadRequest(String json) {
        assertThatThrownBy(() -> parse(json).allowOnly("name"))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.status()).isEqualTo(400));
    }

    @Test
    void changedFiltersSurviveAQuery() {
        Filters changed = parse("{'scope':['swarm']}").with("scope", List.of()).with("label", List.of("a=b&c +"));
        RequestTarget target = RequestTarget.parse("/networks?filters=" + changed.toQueryValue());
        assertThat(target.query()).isEqualTo(Map.of("filters", List.of("{\"label\":{\"a=b&c +\":true}}")));
    }
}
