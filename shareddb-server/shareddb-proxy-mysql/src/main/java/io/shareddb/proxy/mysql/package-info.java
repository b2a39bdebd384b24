/** A proxy that an application embeds in front of a MariaDB or MySQL server. */
@NullMarked
package io.shareddb.proxy.mysql;

import org.jspecify.annotations.NullMarked;
