/**
 * Tests of whole nodes and clusters. {@code SmokeIT} runs in every build on a cluster of {@code ./shareddb up}. Most
 * other classes share the cluster of {@code OnFeatureCluster} or {@code OnFaultCluster}.
 */
@NullMarked
package io.shareddb.server.endtoend;

import org.jspecify.annotations.NullMarked;
