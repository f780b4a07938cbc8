@NullMarked
package io.dunlin.engine.logs;

import org.jspecify.annotations.NullMarked;
