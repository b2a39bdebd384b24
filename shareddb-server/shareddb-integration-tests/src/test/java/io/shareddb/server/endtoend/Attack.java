package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.Credentials;
import io.shareddb.junit.TestNode;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.CompressedPackets;
import io.shareddb.protocol.wire.Compression;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.server.proxy.RawClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * The behaviours of hostile clients. Each attack ignores the node's responses and closes its connections when it ends.
 */
enum Attack {
    GARBAGE_ON_ANY_PORT {
        @Override
        void run(TestNode node, Random random) throws IOException {
            int[] ports = {node.clientPort(), node.adminPort(), node.clusterPort(), node.clusterPort() + 1};
            try (RawClient client = new RawClient(ports[random.nextInt(ports.length)])) {
                client.write(randomBytes(random, 5000));
            }
        }
    },
    DISCONNECT_DURING_LOGIN {
        @Override
        void run(TestNode node, Random random) throws IOException {
            for (int i = 0; i < 20; i++) {
                try (RawClient client = new RawClient(node.clientPort())) {
                    client.sendLogin(ACCOUNT);
                }
            }
        }
    },
    RANDOM_COMMANDS {
        @Override
        void run(TestNode node, Random random) throws IOException {
            try (RawClient client = login(node)) {
                client.send(0, command(CommandCode.STMT_PREPARE, "SELECT ?, ?"));
                for (int i = 0; i < 50; i++) {
                    byte[] body = randomBytes(random, 40);
                    body[0] = (byte) random.nextInt(2, 34);
                    if (body.length > 5 && random.nextBoolean()) {
                        ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN).putInt(1, 1); // The statement id.
                    }
                    client.send(0, body);
                }
                drain(client);
            }
        }
    },
    RANDOM_SQL {
        @Override
        void run(TestNode node, Random random) throws IOException {
            try (RawClient client = login(node, Capability.MULTI_STATEMENTS, Capability.MULTI_RESULTS)) {
                for (int i = 0; i < 50; i++) {
                    String words = random.ints(random.nextInt(1, 12), 0, WORDS.size())
                            .mapToObj(WORDS::get)
                            .collect(Collectors.joining(" "));
                    client.send(0, command(CommandCode.QUERY, words.repeat(random.nextInt(100) == 0 ? 20_000 : 1)));
                }
                drain(client);
            }
        }
    },
    UNFINISHED_LONG_COMMANDS {
        @Override
        void run(TestNode node, Random random) throws IOException {
            withClients(
                    node,
                    20,
                    client -> client.write(ByteBufUtil.getBytes(Unpooled.buffer()
                            .writeMediumLE(random.nextInt(100_000, 1 << 24))
                            .writeByte(0)
                            .writeByte(CommandCode.QUERY)
                            .writeZero(70_000))));
        }
    },
    UNREAD_RESULTS {
        @Override
        void run(TestNode node, Random random) throws IOException {
            withClients(node, 20, client -> {
                client.send(0, command(CommandCode.QUERY, "SELECT REPEAT('x', 100000) FROM hostile.seq_1_to_1000"));
                client.readPacket();
            });
        }
    },
    COMPRESSION_BOMBS {
        @Override
        void run(TestNode node, Random random) throws IOException {
            withClients(node, 12, client -> client.write(BOMB), Capability.COMPRESS);
        }
    },
    SESSION_STATE {
        @Override
        void run(TestNode node, Random random) throws IOException {
            String padding = "x".repeat(random.nextInt(200_000));
            try (RawClient client = login(node)) {
                for (int i = 0; i < 100; i++) {
                    client.send(0, command(CommandCode.STMT_PREPARE, "DO ?, " + i + ", '" + padding + "'"));
                    client.send(0, command(CommandCode.STMT_SEND_LONG_DATA, "\1\0\0\0\0\0" + padding));
                    client.send(0, command(CommandCode.QUERY, "DO GET_LOCK('" + random.nextLong() + "', 0)"));
                }
                drain(client);
            }
        }
    },
    READS_AWAITING_AN_UNREACHABLE_SEQ {
        @Override
        void run(TestNode node, Random random) throws IOException {
            withClients(node, 10, client -> {
                client.send(0, command(CommandCode.QUERY, "SET shareddb_min_seq = " + Long.MAX_VALUE / 2));
                client.send(0, command(CommandCode.QUERY, "SELECT * FROM hostile.seq_1_to_1"));
                client.readPacket();
            });
        }
    },
    LARGE_HTTP_BODIES {
        @Override
        void run(TestNode node, Random random) throws IOException {
            int length = random.nextInt(2 << 20);
            try (RawClient client = new RawClient(node.adminPort())) {
                client.write(("POST /v1/login HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json"
                                + "\r\nContent-Length: "
                                + length + "\r\n\r\n" + "[".repeat(random.nextBoolean() ? length : length / 2))
                        .getBytes(StandardCharsets.US_ASCII));
            }
        }
    };

    /** An account that may read only the empty database {@code hostile}. */
    static final Credentials ACCOUNT = new Credentials("hostile", "secret");

    private static final List<String> WORDS =
            List.of(("SELECT SET STATEMENT FOR SHOW PROCESSLIST KILL PREPARE EXECUTE IMMEDIATE ALTER TABLE"
                            + " ADD DEFAULT CREATE PROCEDURE BEGIN END COMMIT USE FROM NAMES sjis"
                            + " @a @@shareddb_seq @@ = , ; ( ) ' \" ` \\ /* /*! */ --"
                            + " 1 x CONNECTION_ID() IS_USED_LOCK( information_schema.processlist SHAREDDB")
                    .split(" "));
    private static final byte[] BOMB = createBomb();

    /** Runs the attack once. An {@link IOException} means that the node closed the connection, which is allowed. */
    abstract void run(TestNode node, Random random) throws IOException;

    private interface Step {
        void run(RawClient client) throws IOException;
    }

    private static void withClients(TestNode node, int count, Step step, Capability... extraCapabilities)
            throws IOException {
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                clients.add(login(node, extraCapabilities));
                step.run(clients.get(i));
            }
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    private static RawClient login(TestNode node, Capability... extraCapabilities) throws IOException {
        RawClient client = new RawClient(node.clientPort());
        client.sendLogin(ACCOUNT, extraCapabilities);
        assertThat(client.readPacket()).as("the answer to a login").startsWith(0);
        return client;
    }

    private static void drain(RawClient client) throws IOException {
        client.send(0, new byte[] {CommandCode.QUIT});
        byte[] response;
        do {
            response = client.readPacket();
        } while (response != null);
    }

    private static byte[] command(int code, String text) {
        return ((char) code + text).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] randomBytes(Random random, int maxBytes) {
        byte[] bytes = new byte[random.nextInt(1, maxBytes)];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns a compressed packet of a few KB that holds a statement of 16 MB, except for its last byte. */
    private static byte[] createBomb() {
        int length = CompressedPackets.MAX_BODY_BYTES - Packets.HEADER_BYTES;
        ByteBuf plain = Unpooled.buffer()
                .writeMediumLE(length + 1)
                .writeByte(0)
                .writeByte(CommandCode.QUERY)
                .writeZero(length - 1);
        ByteBuf packet = Unpooled.buffer().writeZero(CompressedPackets.HEADER_BYTES);
        Compression.zlib().compress(plain, packet);
        packet.setMediumLE(0, packet.readableBytes() - CompressedPackets.HEADER_BYTES);
        return ByteBufUtil.getBytes(packet.setMediumLE(4, CompressedPackets.MAX_BODY_BYTES));
    }
}
