@NullMarked
package io.dunlin.engine.secrets;

import org.jspecify.annotations.NullMarked;
