package io.dunlin.compatibility.vectors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The inputs and outputs of one test vector, by name. */
record TestVector(JsonNode values) {
    private static final File FILE = new File("../../docs/internals/cryptography-vectors.json");

    /** Returns the vectors of a derivation, of which there must be at least one. */
    static List<TestVector> of(String derivation) throws IOException {
        JsonNode document = new JsonMapper().readTree(FILE);
        var vectors = new ArrayList<TestVector>();
        for (JsonNode each : document.required("vectors")) {
            if (each.required("derivation").asText().equals(derivation)) {
                ObjectNode values = document.required("common").deepCopy();
                values.setAll((ObjectNode) each.required("input"));
                values.setAll((ObjectNode) each.required("output"));
                vectors.add(new TestVector(values));
            }
        }
        assertThat(vectors).as("vectors for %s", derivation).isNotEmpty();
        return vectors;
    }

    String text(String name) {
        return values.required(name).asText();
    }

    long number(String name) {
        return values.required(name).asLong();
    }

    /** Returns the concatenation of the named values. */
    byte[] bytes(String... names) {
        var hex = new StringBuilder();
        for (String name : names) {
            String text = text(name);
            hex.append(
                    text.startsWith("0x") ? text.substring(2) : HexFormat.of().formatHex(text.getBytes(UTF_8)));
        }
        return HexFormat.of().parseHex(hex);
    }

    /** Returns a source of keys and nonces that yields the named values. Random numbers, such as SPIs, are zero. */
    SecureRandom random(String... names) {
        var script = ByteBuffer.wrap(bytes(names));
        return new SecureRandom() {
            private static final long serialVersionUID = 1;

            @Override
            public void nextBytes(byte[] target) {
                if (target.length > Long.BYTES) {
                    script.get(target);
                }
            }
        };
    }

    void check(String name, byte[] actual) {
        assertThat(actual)
                .as(name)
                .asHexString()
                .isEqualToIgnoringCase(HexFormat.of().formatHex(bytes(name)));
    }
}
