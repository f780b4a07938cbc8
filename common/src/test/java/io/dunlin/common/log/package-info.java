@NullMarked
package io.dunlin.common.log;

import org.jspecify.annotations.NullMarked;
