@NullMarked
package io.dunlin.overlay.secrets;

import org.jspecify.annotations.NullMarked;
