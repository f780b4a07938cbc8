@NullMarked
package io.dunlin.engine.events;

import org.jspecify.annotations.NullMarked;
