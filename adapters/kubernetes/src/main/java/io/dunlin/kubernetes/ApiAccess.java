package io.dunlin.kubernetes;

import java.nio.file.Path;
import java.security.Provider;
import java.util.function.Supplier;

/**
 * How to reach the API server.
 *
 * @param host a name or an address without brackets, which the server's certificate must contain
 * @param tokenFile the service account's token, which is read again for each request
 * @param caFile the only certificates to trust, in PEM format, which are read again for each request
 * @param tls supplies the TLS implementation, and is called only on the watch's own threads
 */
public record ApiAccess(String host, int port, Path tokenFile, Path caFile, Supplier<Provider> tls) {}
