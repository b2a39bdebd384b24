package io.shareddb.proxy.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrackerChangeTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET session_track_gtids = OFF",
                "SET @@SESSION.`session_track_system_variables` := ''",
                "SET \"session_track_gtids\" = OFF",
                "SET STATEMENT session_track_system_variables = '' FOR INSERT INTO t VALUES (1)",
                "CREATE PROCEDURE p() SET session_track_system_variables = ''",
                "INSERT INTO t VALUES ('x'); SET session_track_gtids = OFF",
                "PREPARE s FROM 'SET session_track_gtids = OFF'",
                "EXECUTE IMMEDIATE 'SET session_track_gtids = OFF'",
                "/*! SET session_track_gtids = OFF */"
            })
    void detectsTrackingVariables(String sql) {
        assertThat(TrackerChange.isNamedIn(sql, true)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO docs VALUES ('SET session_track_gtids = OFF')",
                "UPDATE docs SET text = \"it's session_track_system_variables\" WHERE id = 1",
                "INSERT INTO docs VALUES ('a'); DELETE FROM docs WHERE name = 'session_track_gtids'",
                "SELECT 1 -- session_track_gtids"
            })
    void ignoresNamesInStringsAndComments(String sql) {
        assertThat(TrackerChange.isNamedIn(sql, true)).isFalse();
    }

    @Test
    void findsAWriteAfterAChangeInTheSameQuery() {
        String change = "SET autocommit = 1, @@session_track_system_variables = ''";
        assertThat(TrackerChange.precedesWrite(change + "; SELECT 1; DELETE FROM t", true))
                .isTrue();
        assertThat(TrackerChange.precedesWrite("DELETE FROM t; " + change + "; SET NAMES utf8; USE d; SELECT 1", true))
                .isFalse();
    }

    @Test
    void honorsNoBackslashEscapes() {
        String sql = "SELECT 'a\\'; SET session_track_gtids = OFF -- '";
        assertThat(TrackerChange.isNamedIn(sql, true)).isFalse();
        assertThat(TrackerChange.isNamedIn(sql, false)).isTrue();
        assertThat(TrackerChange.isNamedIn("INSERT INTO docs VALUES ('session_track_gtids')", false))
                .isFalse();
    }
}
