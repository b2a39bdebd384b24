package io.shareddb.api.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.cluster.member.ClusterJson;

/** Serializes values as JSON. Stateless. */
public final class JsonBytes {
    private JsonBytes() {}

    /** Returns {@code value} as JSON in UTF-8. */
    public static byte[] of(Object value) {
        try {
            return ClusterJson.mapper().writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write " + value.getClass().getSimpleName() + " as JSON", e);
        }
    }
}
