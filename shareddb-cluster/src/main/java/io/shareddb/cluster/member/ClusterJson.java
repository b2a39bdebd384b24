package io.shareddb.cluster.member;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.shareddb.log.NodeId;
import java.io.IOException;

/** The JSON mapping of this project's records, used on disk, between nodes and in output for users. Thread-safe. */
public final class ClusterJson {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .addModule(new SimpleModule()
                    .addSerializer(NodeId.class, ToStringSerializer.instance)
                    .addDeserializer(NodeId.class, new NodeIdDeserializer()))
            .defaultPropertyInclusion(JsonInclude.Value.ALL_ALWAYS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES) // Newer nodes may send more fields.
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    private ClusterJson() {}

    /**
     * Returns the shared mapper, which callers must not reconfigure. It writes node ids as plain strings, includes null
     * values and ignores unknown fields.
     */
    public static ObjectMapper mapper() {
        return MAPPER;
    }

    private static final class NodeIdDeserializer extends JsonDeserializer<NodeId> {
        @Override
        public NodeId deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return new NodeId(in.getValueAsString(""));
        }
    }
}
