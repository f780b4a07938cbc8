package io.dunlin.overlay.input;

import io.dunlin.node.syntax.files.TextDecoder;
import java.nio.CharBuffer;
import java.util.function.IntFunction;

/** Reports the errors of {@link TextDecoder} as {@link BadInput}. */
public final class PlainText {
    private PlainText() {}

    public static CharBuffer decode(byte[] bytes, IntFunction<String> place) {
        return BadInput.validated(() -> TextDecoder.decode(bytes, place));
    }
}
