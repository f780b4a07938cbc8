package io.dunlin.daemon.api.request;

import java.lang.reflect.ParameterizedType;

/**
 * A request of the control API. Each implementation is a record that is annotated with {@link Operation}, and whose components are the fields of the
 * JSON object. {@link RequestCodec} has the rules for their types.
 *
 * @param <R> the type of the reply
 */
public interface Request<R> {
    /** Returns the class of the reply, which the record declares as the type argument of this interface. */
    @SuppressWarnings("unchecked")
    default Class<R> replyType() {
        var declared = (ParameterizedType) getClass().getGenericInterfaces()[0];
        return (Class<R>) declared.getActualTypeArguments()[0];
    }
}
