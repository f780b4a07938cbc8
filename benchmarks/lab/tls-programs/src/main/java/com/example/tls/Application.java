package com.example.tls;

/** The server and the client of one third-party program. A JVM acts as only one of them. */
interface Application {
    void serve() throws Exception;

    void connect() throws Exception;

    /** Applies a load for about the given time, and returns the operations per second. */
    double measure(String load, double seconds) throws Exception;
}
