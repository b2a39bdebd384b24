/**
 * The self-check: compares all engines at one sequence number, and repairs from the majority. {@link SelfCheck} runs on
 * the leader and sends each {@link Step} to the {@link CheckParticipant} of every node.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.check;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
