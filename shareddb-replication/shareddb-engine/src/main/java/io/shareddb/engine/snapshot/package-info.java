/** Takes, transfers and loads snapshots, which contain the full state of an engine at an exact position. */
@NullMarked
package io.shareddb.engine.snapshot;

import org.jspecify.annotations.NullMarked;
