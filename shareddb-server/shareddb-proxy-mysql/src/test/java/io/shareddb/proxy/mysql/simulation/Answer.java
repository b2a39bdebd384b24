package io.shareddb.proxy.mysql.simulation;

import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.Response;
import io.shareddb.protocol.packet.TextRow;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The response to a command, as an application sees it. Two answers are equal if their visible parts are.
 *
 * @param error the number of the error, or 0
 * @param row the only row of a result; empty if there is none
 */
record Answer(Kind kind, int error, List<String> row, boolean inTransaction) {
    static final Answer OK = new Answer(Kind.OK, 0, List.of(), false);
    static final Answer OK_IN_TRANSACTION = new Answer(Kind.OK, 0, List.of(), true);
    static final Answer CLOSED = new Answer(Kind.CLOSED, 0, List.of(), false);
    static final Answer ROLLED_BACK = error(1213);
    static final Answer UNKNOWN_OUTCOME = error(1105);
    static final Answer NOT_EXECUTED = error(1290);
    static final Answer INTERRUPTED = error(1317);
    static final Answer KILLED = error(1927);
    static final Answer STATE_LOST = error(1053);

    enum Kind {
        OK,
        ERROR,
        /** The connection has closed before the response was complete. */
        CLOSED
    }

    static Answer error(int number) {
        return new Answer(Kind.ERROR, number, List.of(), false);
    }

    /** Returns the answer to {@link EngineSession#READ} outside a transaction. */
    static Answer rows(String values, int setting) {
        return new Answer(Kind.OK, 0, List.of(values, String.valueOf(setting), ScriptedClient.DATABASE), false);
    }

    static Answer of(ErrPacket error) {
        return error(error.number());
    }

    static Answer of(OkPacket ok) {
        return ok.status().has(StatusFlag.IN_TRANSACTION) ? OK_IN_TRANSACTION : OK;
    }

    static Answer of(Response response) {
        if (response.error().isPresent()) {
            return of(response.error().get());
        }
        Response.Result result = response.orThrow();
        List<String> values =
                result.rows().stream().findFirst().map(Answer::valuesOf).orElse(List.of());
        return new Answer(Kind.OK, 0, values, of(result.ok()).inTransaction());
    }

    private static List<String> valuesOf(TextRow row) {
        return IntStream.range(0, row.values().size())
                .mapToObj(column -> String.valueOf(row.text(column)))
                .toList();
    }

    boolean isOk() {
        return kind == Kind.OK;
    }

    /** Returns whether the answer leaves open if the command has taken effect. */
    boolean isInDoubt() {
        return kind == Kind.CLOSED || equals(UNKNOWN_OUTCOME);
    }

    @Override
    public String toString() {
        return switch (kind) {
            case OK -> "OK" + (row.isEmpty() ? "" : " " + row) + (inTransaction ? " in a transaction" : "");
            case ERROR -> "error " + error;
            case CLOSED -> "a closed connection";
        };
    }
}
