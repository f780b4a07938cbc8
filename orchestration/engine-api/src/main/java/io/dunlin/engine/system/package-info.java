/** The endpoints that describe the server: {@code /_ping}, {@code /version} and {@code /info}. */
@NullMarked
package io.dunlin.engine.system;

import org.jspecify.annotations.NullMarked;
