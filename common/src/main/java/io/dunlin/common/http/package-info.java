/**
 * The subset of HTTP/1.1 (RFC 9112) that Dunlin's own servers and clients speak, with one exchange per connection.
 * {@link io.dunlin.common.http.HttpHead} parses whatever arrives, and {@link io.dunlin.common.http.HttpResponse} formats
 * every response. The JDK's server and client lack Unix sockets, and read properties that belong to the application.
 */
@NullMarked
package io.dunlin.common.http;

import org.jspecify.annotations.NullMarked;
