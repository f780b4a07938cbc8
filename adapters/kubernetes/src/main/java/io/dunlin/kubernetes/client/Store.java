package io.dunlin.kubernetes.client;

import io.dunlin.kubernetes.objects.ApiObject;
import io.dunlin.kubernetes.objects.LimitException;

/** The local copy of one resource, which one {@link Reflector} writes. */
public interface Store {
    /** Begins a list, and discards an unfinished one. */
    void beginList();

    void addToList(ApiObject object) throws LimitException;

    /** Replaces all objects with those of the list. This ends a failure. */
    void finishList();

    /** Records that the server has accepted a watch, or confirmed that it is current. This ends a failure. */
    void watching();

    void put(ApiObject object) throws LimitException;

    void remove(String name);

    /** Records that a request has failed, and discards an unfinished list. */
    void failed(ApiFailure failure);
}
