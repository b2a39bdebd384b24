/** The settings of a node. */
@NullMarked
package io.shareddb.node.config;

import org.jspecify.annotations.NullMarked;
