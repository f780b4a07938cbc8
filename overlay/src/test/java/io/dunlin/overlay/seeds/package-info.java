@NullMarked
package io.dunlin.overlay.seeds;

import org.jspecify.annotations.NullMarked;
