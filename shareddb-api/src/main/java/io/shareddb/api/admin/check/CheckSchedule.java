package io.shareddb.api.admin.check;

import java.time.Duration;
import java.util.Optional;

/**
 * The schedule of automatic self-checks.
 *
 * @param interval the time from the end of one check to the start of the next; empty to disable periodic checks
 * @param ddlDelay the time from a schema change to the check of the affected objects; empty to disable these checks
 * @param repair whether automatic checks repair the differences that they find
 */
public record CheckSchedule(Optional<Duration> interval, Optional<Duration> ddlDelay, boolean repair) {}
