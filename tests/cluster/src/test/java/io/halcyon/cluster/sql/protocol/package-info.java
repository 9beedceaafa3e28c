/// PostgreSQL's wire protocol, the Java SQL client, and recorded answers over the wire.
@NullMarked
package io.halcyon.cluster.sql.protocol;

import org.jspecify.annotations.NullMarked;
