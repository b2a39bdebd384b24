package io.shareddb.protocol.capability;

/**
 * A protocol feature that a client or server supports. A connection uses the features that both sides announce. Bits 0
 * to 31 are MySQL's. Bits 32 to 37 are MariaDB's, and are sent in fields that MySQL leaves zero.
 *
 * <p>Each constant states how this codec treats the flag: <em>handled</em> (the codec reads and writes the affected
 * formats), <em>forwarded</em> (the codec does not depend on it) or <em>not offered</em>.
 *
 * @see
 *     <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/group__group__cs__capabilities__flags.html">manual</a>
 * @see <a href="https://mariadb.com/docs/server/reference/clientserver-protocol/1-connecting/connection">MariaDB</a>
 */
public enum Capability {
    /**
     * MySQL always sets this flag, which once announced the longer password format. MariaDB calls it CLIENT_MYSQL and
     * clears it to signal that bits 32 and up are valid.
     */
    LONG_PASSWORD(0),
    /** The affected-rows count includes matched rows instead of only changed rows. Forwarded. */
    FOUND_ROWS(1),
    /** Column flags take two bytes. Always set. */
    LONG_FLAG(2),
    /** The login packet names a database. Handled. */
    CONNECT_WITH_DB(3),
    /** The server rejects {@code db.table.column}. Forwarded; obsolete. */
    NO_SCHEMA(4),
    /** Packets are compressed with zlib. Handled on the server side, if offered; the client side never requests it. */
    COMPRESS(5),
    /** The client is an ODBC driver. Forwarded; has no effect. */
    ODBC(6),
    /** The client supports {@code LOAD DATA LOCAL}. Handled. */
    LOCAL_FILES(7),
    /** Spaces before parentheses are ignored. Forwarded. */
    IGNORE_SPACE(8),
    /** The 4.1 protocol, the only version that this codec supports. Required. */
    PROTOCOL_41(9),
    /** The session uses {@code interactive_timeout} instead of {@code wait_timeout}. Forwarded. */
    INTERACTIVE(10),
    /** The connection switches to TLS after a short login packet. Handled. */
    SSL(11),
    /** The client ignores SIGPIPE. Forwarded; has no effect. */
    IGNORE_SIGPIPE(12),
    /** EOF and OK packets carry status flags. Always set. */
    TRANSACTIONS(13),
    /** The former flag for {@link #PROTOCOL_41}. Forwarded; has no effect. */
    RESERVED(14),
    /** The authentication data has 20 bytes and a length prefix. Required. */
    SECURE_CONNECTION(15),
    /** A query may contain several statements. Forwarded. */
    MULTI_STATEMENTS(16),
    /** A query may return several results. Handled. */
    MULTI_RESULTS(17),
    /** A prepared statement may return several results and OUT parameters. Handled. */
    PS_MULTI_RESULTS(18),
    /** Authentication methods are negotiated by name. Handled. */
    PLUGIN_AUTH(19),
    /** The login packet carries key-value attributes that describe the client. Handled. */
    CONNECT_ATTRS(20),
    /** The authentication data of the login may be longer than 255 bytes. Handled. */
    PLUGIN_AUTH_LENENC_CLIENT_DATA(21),
    /** The client can handle an expired password. Forwarded. */
    CAN_HANDLE_EXPIRED_PASSWORDS(22),
    /** OK packets report changes of the session state. Handled. */
    SESSION_TRACK(23),
    /** Result sets end in an OK packet with header FE, without an EOF after the columns. Handled. */
    DEPRECATE_EOF(24),
    /** Result sets may omit column definitions. MySQL only; handled when detecting the end of a response. */
    OPTIONAL_RESULTSET_METADATA(25),
    /**
     * Packets are compressed with zstd. Handled by servers that supply the algorithm. The compression level in the
     * login packet is handled.
     */
    ZSTD_COMPRESSION_ALGORITHM(26),
    /** Queries carry named parameters. Handled. */
    QUERY_ATTRIBUTES(27),
    /** Authentication may use a second and third factor. Not offered. */
    MULTI_FACTOR_AUTHENTICATION(28),
    /** Reserved for more flags. MariaDB formerly used it for progress reports. Not offered. */
    CAPABILITY_EXTENSION(29),
    /** The client checks the server's certificate. Local to clients. */
    SSL_VERIFY_SERVER_CERT(30),
    /** The client keeps its options after a failed connect. Local to clients. */
    REMEMBER_OPTIONS(31),
    /** MariaDB: the server sends progress reports as error packets with code FFFF. Not offered. */
    MARIADB_PROGRESS(32),
    /** MariaDB: one packet may contain several commands. Not offered; MariaDB has removed it. */
    MARIADB_COM_MULTI(33),
    /** MariaDB: enables {@code COM_STMT_BULK_EXECUTE}. Forwarded. */
    MARIADB_STMT_BULK_OPERATIONS(34),
    /** MariaDB: column definitions carry extended type information. Handled. */
    MARIADB_EXTENDED_METADATA(35),
    /** MariaDB: unchanged column definitions may be omitted. Handled, but offering it is not recommended. */
    MARIADB_CACHE_METADATA(36),
    /** MariaDB: a bulk execution returns a result set with the individual results. Forwarded. */
    MARIADB_BULK_UNIT_RESULTS(37);

    private final int bit;

    Capability(int bit) {
        this.bit = bit;
    }

    /** Returns the 64-bit mask of this flag. */
    public long mask() {
        return 1L << bit;
    }
}
