package io.shareddb.proxy.mongodb.command;

import io.netty.util.NetUtil;
import io.shareddb.engine.mongodb.process.Commands;
import io.shareddb.engine.mongodb.wire.Message;
import java.net.InetSocketAddress;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;

/**
 * Rewrites the primary's successful reply to {@code hello}, whose replica set no client can reach. A handshake does not
 * reveal whether the URI names a replica set, so a setting chooses between the two forms. Stateless.
 */
public final class Hello {
    /** Without {@code topologyVersion}, drivers poll, and never learn that the engine behind the proxy has changed. */
    private static final String[] HIDDEN_FIELDS =
            "passives arbiters primary me tags topologyVersion compression".split(" ");

    private Hello() {}

    /**
     * Presents the node as a {@code mongos}, so that drivers keep the address that they dialed. An application's own
     * request also gets an empty list of hosts, without which {@code mongodump} would refuse to read the oplog.
     */
    public static BsonDocument asRouter(Command request, Message reply) {
        BsonDocument hello = Commands.without(reply.body().decode(), HIDDEN_FIELDS);
        List.of("setName", "setVersion", "hosts", "secondary", "electionId", "lastWrite")
                .forEach(hello::remove);
        if (request.kind() == Command.Kind.HELLO) {
            hello.put("hosts", new BsonArray());
        }
        return hello.append("msg", new BsonString("isdbgrid"));
    }

    /** Presents the node as a member of a replica set, whose hosts are the client ports of all nodes. */
    public static BsonDocument asMember(Message reply, String setName, List<InetSocketAddress> nodes, boolean leads) {
        BsonDocument hello = Commands.without(reply.body().decode(), HIDDEN_FIELDS);
        List.of("isWritablePrimary", "ismaster").forEach(flag -> hello.replace(flag, BsonBoolean.valueOf(leads)));
        List<BsonString> hosts = nodes.stream()
                .map(node -> new BsonString(NetUtil.toSocketAddressString(node)))
                .toList();
        return hello.append("setName", new BsonString(setName))
                .append("hosts", new BsonArray(hosts))
                .append("secondary", BsonBoolean.valueOf(!leads));
    }
}
