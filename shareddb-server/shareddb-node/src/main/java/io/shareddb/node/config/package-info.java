/**
 * The settings of a node. {@link io.shareddb.node.config.Setting} defines them. They are read from flags, the
 * environment and a file into an immutable {@link io.shareddb.node.config.NodeConfig}. All problems, including unknown
 * names, are reported at once.
 */
@NullMarked
package io.shareddb.node.config;

import org.jspecify.annotations.NullMarked;
