package io.shareddb.node.layout;

import java.nio.file.Path;

/**
 * The files of one node.
 *
 * <pre>
 * data/          the engine's data
 * log/           the replicated log's segments
 * archive/       the committed history's indexes, and who made its transactions
 * files/         the only place where SQL may read and write files (secure_file_priv)
 * dumps/         backups, unless BACKUP_DIR names another place
 * scratch/       temporary engines of restores and branches
 * former/        log and indexes that were given up, until their successors are whole
 * operator.pid   the operator's process id, locked while it runs
 * engine.pid     the engine's process id
 * operator.log   the operator's messages
 * engine.log     the engine's messages
 * engine.port    the engine's port, when nobody configured one
 * engine.family  which kind an engine is that somebody else runs
 * engine.account the password of the operator's account on such an engine, for the operator's user alone
 * engine.owner   the id of the node from which this node inherited such an engine
 * password.request, password.answer  see {@link PasswordInbox}
 * disk.probe     a line that is written once a second, to see whether that can be done
 * settings.json  settings that were changed while nodes ran
 * events.jsonl   what happened in the cluster lately, one JSON object per line
 * audit.spool    audit entries that the database does not have yet
 * client.crt     the certificate that clients see, when nobody gave one; PEM
 * client.key     its private key, for the operator's user alone
 * api.token      what proves to the management API that a client may read this directory, for the operator's user alone
 * </pre>
 *
 * @param directory of this node alone
 */
public record NodeLayout(Path directory) {
    public Path data() {
        return directory.resolve("data");
    }

    public Path log() {
        return directory.resolve("log");
    }

    public Path archive() {
        return directory.resolve("archive");
    }

    public Path files() {
        return directory.resolve("files");
    }

    public Path dumps() {
        return directory.resolve("dumps");
    }

    public Path scratch() {
        return directory.resolve("scratch");
    }

    public Path former() {
        return directory.resolve("former");
    }

    public Path operatorPid() {
        return directory.resolve("operator.pid");
    }

    public Path enginePid() {
        return directory.resolve("engine.pid");
    }

    public Path operatorLog() {
        return directory.resolve("operator.log");
    }

    public Path engineLog() {
        return directory.resolve("engine.log");
    }

    public Path enginePort() {
        return directory.resolve("engine.port");
    }

    public Path engineFamily() {
        return directory.resolve("engine.family");
    }

    public Path engineAccount() {
        return directory.resolve("engine.account");
    }

    public Path engineOwner() {
        return directory.resolve("engine.owner");
    }

    public Path passwordRequest() {
        return directory.resolve("password.request");
    }

    public Path passwordAnswer() {
        return directory.resolve("password.answer");
    }

    public Path diskProbe() {
        return directory.resolve("disk.probe");
    }

    public Path events() {
        return directory.resolve("events.jsonl");
    }

    public Path auditSpool() {
        return directory.resolve("audit.spool");
    }

    public Path clientCertificate() {
        return directory.resolve("client.crt");
    }

    public Path clientKey() {
        return directory.resolve("client.key");
    }

    public Path apiToken() {
        return directory.resolve("api.token");
    }
}
