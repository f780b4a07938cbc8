package com.example.clusters;

import java.util.List;

/** One member's view of a cluster whose members find each other by multicast. */
interface Group {
    /** Returns the IP address that the library chose for this member. */
    String address();

    /** Returns the names of the current members. */
    List<String> members();

    /** Sends a message to every member, including this one. */
    void send(String text) throws Exception;
}
