/** What differs between operating systems and Java runtimes, apart from packet I/O. Not API. */
@NullMarked
package io.dunlin.common.host;

import org.jspecify.annotations.NullMarked;
