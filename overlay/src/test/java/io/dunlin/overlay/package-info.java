@NullMarked
package io.dunlin.overlay;

import org.jspecify.annotations.NullMarked;
