/** Serves {@code /secrets} and {@code /configs}. The data of a secret is never part of an answer or a message. */
@NullMarked
package io.dunlin.engine.secrets;

import org.jspecify.annotations.NullMarked;
