package io.dunlin.engine.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonFieldsTest {
    private static JsonFields read(String json) {
        return JsonFields.of(Json.parse(json.replace('\'', '"').getBytes(UTF_8)));
    }

    @Test
    void namesIgnoreCaseButTheKeysOfAMapDoNot() {
        JsonFields fields = read("{'name':'a','NAME':'b','labels':{'k':'1','K':null}}");
        assertThat(fields.string("Name")).isEqualTo("b");
        assertThat(fields.stringMap("Labels")).isEqualTo(Map.of("k", "1", "K", ""));
    }

    @Test
    void nullIsAbsentButZeroIsNot() {
        JsonFields fields = read("{'A':null,'B':0,'Global':{}}");
        assertThat(fields.optionalInteger("A")).isEmpty();
        assertThat(fields.optionalInteger("B")).hasValue(0);
        assertThat(fields.optionalObject("Global")).isPresent();
        assertThat(fields.object("A").strings("C")).isEmpty();
        assertThat(read("").unread()).isEmpty();
    }

    @Test
    void anErrorNamesThePathAndNotTheValue() {
        JsonFields port = read("{'Spec':{'Ports':[{},{'A':'x','B':1.5,'C':70000,'D':'?','E':[1],'F':1e30}]}}")
                .object("Spec")
                .objects("Ports")
                .get(1);
        assertThatThrownBy(() -> port.bool("A"))
                .hasMessage("invalid Spec.Ports[1].A: expected true or false, but got a JSON string");
        assertThatThrownBy(() -> port.integer("B")).hasMessageContaining("expected a 64-bit integer");
        assertThatThrownBy(() -> port.integer("C", 0, 65535)).hasMessageEndingWith("an integer from 0 to 65535");
        assertThatThrownBy(() -> port.bytes("D"))
                .hasMessageEndingWith("expected Base64")
                .hasNoCause();
        assertThatThrownBy(() -> port.strings("E")).hasMessageStartingWith("invalid Spec.Ports[1].E[0]");
        assertThatThrownBy(() -> port.duration("F")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void listsTheFieldsThatHaveAValueAndWereNotRead() {
        JsonFields fields = read("""
                {'Read':1,'New':true,'Zero':{'A':0,'B':'','C':[],'D':false},'Deep':{'A':{'B':1}},'Skipped':{'A':1},
                 'List':[{'Read':1,'New':'x'}],'Nested':{'A':1,'B':1,'C':[0]}}""");
        fields.integer("Read");
        fields.ignore("skipped");
        fields.objects("List").getFirst().integer("Read");
        fields.object("Nested").integer("A");
        fields.object("Nested").integer("B");
        assertThat(fields.isSet("New")).isTrue();
        assertThat(fields.unread()).containsExactly("New", "Deep", "List[0].New", "Nested.C");
    }
}
