package io.dunlin.daemon.api.request;

import java.lang.reflect.ParameterizedType;

/**
 * A control API request. Each implementation is a record annotated with {@link Operation}. The record components map to
 * the fields of the JSON object; see {@link RequestCodec} for the type mapping rules.
 *
 * @param <R> the reply type
 */
public interface Request<R> {
    /** Returns the class of the reply, which the record declares as the type argument of this interface. */
    @SuppressWarnings("unchecked")
    default Class<R> replyType() {
        var declared = (ParameterizedType) getClass().getGenericInterfaces()[0];
        return (Class<R>) declared.getActualTypeArguments()[0];
    }
}
