@NullMarked
package io.dunlin.overlay.join;

import org.jspecify.annotations.NullMarked;
