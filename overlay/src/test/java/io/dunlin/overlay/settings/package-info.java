@NullMarked
package io.dunlin.overlay.settings;

import org.jspecify.annotations.NullMarked;
