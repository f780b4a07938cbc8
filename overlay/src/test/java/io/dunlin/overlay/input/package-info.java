@NullMarked
package io.dunlin.overlay.input;

import org.jspecify.annotations.NullMarked;
