package io.shareddb.api.admin.check;

import java.time.Duration;
import java.util.Optional;

/**
 * When checks run by themselves.
 *
 * @param interval from the end of one check to the next; empty for never
 * @param ddlDelay from a schema change to the check of what it touched; empty for never
 * @param repair whether these checks repair what they find
 */
public record CheckSchedule(Optional<Duration> interval, Optional<Duration> ddlDelay, boolean repair) {}
