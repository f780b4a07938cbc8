package com.example.clusters;

import java.util.Map;

/** A client of a replicated store of numbered records. Members are identified by their host names. */
interface Store {
    /** Returns normally only if the cluster has acknowledged the record. */
    void write(int number, String value) throws Exception;

    /** Returns all records, with the given member serving all of them or its share. */
    Map<Integer, String> readFrom(String member) throws Exception;

    /** Returns the member that coordinates the others. */
    String leader() throws Exception;

    /** Returns whether every member is in the cluster and has caught up. */
    boolean isComplete() throws Exception;
}
