/** Reads the files that users provide: text in any common encoding, and key files with their permission checks. */
@NullMarked
package io.dunlin.node.syntax.files;

import org.jspecify.annotations.NullMarked;
