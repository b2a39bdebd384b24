/** Tests of the container image and the Compose files on a Docker daemon. */
@NullMarked
package io.shareddb.server.container;

import org.jspecify.annotations.NullMarked;
