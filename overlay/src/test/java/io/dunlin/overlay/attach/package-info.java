@NullMarked
package io.dunlin.overlay.attach;

import org.jspecify.annotations.NullMarked;
