/**
 * The wire formats of routing: envelopes, the messages on a link, and the announcement in a member's metadata. Numbers
 * are big-endian. Type numbers and fields are only appended, and a decoder skips what follows the fields that it knows.
 */
@NullMarked
package io.dunlin.links.envelope;

import org.jspecify.annotations.NullMarked;
