package io.shareddb.proxy.mysql.execution;

import io.shareddb.proxy.mysql.command.Footprints;
import io.shareddb.proxy.mysql.command.ClientCommand;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.engine.mysql.hazard.Footprint;
import io.shareddb.engine.mysql.hazard.FootprintParser;
import io.shareddb.engine.mysql.hazard.HazardCheck.Finding;
import io.shareddb.engine.mysql.hazard.HazardCheck.Result;
import io.shareddb.engine.mysql.sql.ClientCharset;
import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import io.shareddb.log.io.FailureText;
import io.shareddb.protocol.capability.CharacterSet;
import io.shareddb.protocol.relay.StatementText;
import io.shareddb.protocol.wire.Packets;
import io.shareddb.proxy.mysql.auth.Authentication;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.programs.HazardCache;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.state.PreparedStatement;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses one command on the leader if the followers might not reproduce its row changes. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // The event loop outlives the session.
record HazardStep(
        Session session, HazardCache hazards, ClientCommand request, Backend backend, Execution.StepListener step) {
    private static final Logger log = LoggerFactory.getLogger(HazardStep.class);

    private static final Pattern PREPARES_VARIABLE =
            Pattern.compile("(?i)(?:PREPARE \\S++ FROM|EXECUTE IMMEDIATE) (@[\\w$.]++) [^;]*+(?:; )?");
    private static final int MAX_VARIABLE_CHARS = 1 << 16;

    /** The time for which a check is repeated after it has met concurrent DDL, or an engine that has just failed. */
    private static final Duration RETRY_PERIOD = Duration.ofMillis(300);

    private static final long RETRY_MILLIS = 50;

    /** Returns true if a step has begun, and false if the command may run. */
    boolean begin() {
        if (request.hazardsChecked() || !mayChangeRows()) {
            return false;
        }
        if (request.large() && !request.isExecute()) {
            return check(request::footprints);
        }
        boolean escapes = session.state().backslashEscapes();
        Matcher dynamic =
                PREPARES_VARIABLE.matcher(request.statement().changesRows() ? "" : SqlTokens.codeOf(request.text()));
        // The query for the variable would overwrite the counts and warnings that its statement may read.
        if (!dynamic.matches() || !session.state().quotedReads().isEmpty()) {
            return check(() -> hazards.footprints(
                    new HazardCache.Text(request.normalizedText(), escapes, database()),
                    () -> Footprints.parse(text(), escapes, database(), session.state().characterSet())));
        }
        backend.diagnostics().clear();
        String value = "LEFT(CONVERT(" + dynamic.group(1) + " USING utf8mb4), " + MAX_VARIABLE_CHARS + ")";
        InternalQuery.run(backend, "SELECT CONVERT(HEX(" + value + ") USING binary) LIMIT 1")
                .thenAccept(result -> {
                    String hex = result.value().orElse("").replace("\0", ""); // The connection may use UTF-16.
                    String sql = new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
                    if (result.error().isPresent() && !result.isLost()) {
                        step.stepFailed(result.error().get());
                    } else if (result.isLost()
                            || !check(() -> FootprintParser.parsePrepared(sql, escapes, database()))) {
                        step.stepCompleted();
                    }
                });
        return true;
    }

    private boolean mayChangeRows() {
        Statement statement = request.statement();
        if (!request.runsStatement()) {
            return request.large(); // A long statement's text is not kept for its executions.
        }
        // A restore must be able to recreate any event.
        return statement.changesRows()
                || ((statement.callsRoutine() || statement.mayCommitRepeatedly())
                        && session.login()
                                .filter(login ->
                                        login.principal().account().user().equals(Authentication.CLUSTER_USER))
                                .isEmpty());
    }

    private String text() {
        ClientCharset charset = session.state().charset();
        ByteBuf packet = request.packet();
        if (charset == ClientCharset.PLAIN || request.isExecute() || packet == null) {
            return charset.markTrailingBytes(request.executedText());
        }
        return StatementText.of(
                        packet, Packets.HEADER_BYTES, backend.handshake().capabilities())
                .map(charset::markTrailingBytes)
                .orElse("");
    }

    private String database() {
        PreparedStatement prepared = request.prepared();
        return prepared == null ? session.state().variables().database() : prepared.database();
    }

    private boolean check(Supplier<Set<Footprint>> parser) {
        try {
            Set<Footprint> statements = parser.get();
            if (statements.isEmpty() || hazards.isSafe(statements)) {
                request.markHazardsChecked();
                return false;
            }
            askEngine(statements, session.nanoTime());
        } catch (TextTooLargeException e) {
            step.stepFailed(ProxyErrors.refused(ProxyErrors.tooLarge(e)));
        }
        return true;
    }

    private void askEngine(Set<Footprint> statements, long startNanos) {
        CompletableFuture<Result> check = hazards.find(statements);
        ChannelFutureListener cancel = closed -> check.cancel(false);
        session.channel().closeFuture().addListener(cancel);
        check.whenCompleteAsync(
                (result, failure) -> {
                    session.channel().closeFuture().removeListener(cancel);
                    onChecked(statements, startNanos, result, failure);
                },
                session.channel().eventLoop());
    }

    private void onChecked(
            Set<Footprint> statements, long startNanos, @Nullable Result result, @Nullable Throwable failure) {
        if (!backend.channel().isActive() || !session.channel().isActive()) {
            step.stepCompleted();
        } else if (result != null && !result.findings().isEmpty()) {
            requireExemptions(result.findings().iterator(), statements);
        } else if (!Result.SAFE.equals(result) && session.nanoTime() - startNanos < RETRY_PERIOD.toNanos()) {
            session.channel()
                    .eventLoop()
                    .schedule(() -> askEngine(statements, startNanos), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } else if (failure != null) {
            log.warn("session {}: cannot read definitions: {}", session.id(), FailureText.of(failure));
            step.stepFailed(ProxyErrors.definitionsUnreadable());
        } else { // If an object is still locked, the statement waits in the engine, which detects deadlocks.
            request.markHazardsChecked();
            step.stepCompleted();
        }
    }

    /** Refuses the command unless the session is exempt from all remaining findings. */
    private void requireExemptions(Iterator<Finding> findings, Set<Footprint> statements) {
        if (!findings.hasNext()) {
            request.markHazardsChecked();
            step.stepCompleted();
            return;
        }
        Finding finding = findings.next();
        Refusal refusal = refusal(finding, statements);
        Optional<String> exemption = finding.hazard().exemption();
        if (exemption.isEmpty()) {
            step.stepFailed(ProxyErrors.refused(refusal));
            return;
        }
        backend.diagnostics().clear();
        InternalQuery.run(backend, "SELECT " + exemption.get() + " LIMIT 1").thenAccept(result -> {
            if (result.isLost()) {
                step.stepCompleted();
            } else if (result.value().orElse("").contains("1")) {
                requireExemptions(findings, statements);
            } else {
                step.stepFailed(result.error().orElseGet(() -> ProxyErrors.refused(refusal)));
            }
        });
    }

    /** The engine has not checked the account's privileges yet, so the error reveals no name in another database. */
    private Refusal refusal(Finding finding, Set<Footprint> statements) {
        String name = finding.table()
                .filter(table -> table.database().equals(database())
                        || statements.stream()
                                .flatMap(statement -> statement.changes().stream())
                                .anyMatch(change -> change.table().equals(table)))
                .map(Footprint.Name::quoted)
                .orElse("a table outside the default database");
        return new Refusal(
                "this statement while UNSAFE_ROW_CHANGES is false",
                finding.hazard().describe(name));
    }
}
