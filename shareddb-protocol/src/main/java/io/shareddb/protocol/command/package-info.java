/**
 * The commands of an authenticated client, with one record per COM_* command. A command is a payload that starts with
 * the command byte, and its packets are numbered from 0. Start at {@link io.shareddb.protocol.command.Command#read}.
 */
@NullMarked
package io.shareddb.protocol.command;

import org.jspecify.annotations.NullMarked;
