@NullMarked
package io.dunlin.engine.tasks;

import org.jspecify.annotations.NullMarked;
