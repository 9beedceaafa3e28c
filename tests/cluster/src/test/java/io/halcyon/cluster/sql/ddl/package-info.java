/// Databases, partitions and online schema changes.
@NullMarked
package io.halcyon.cluster.sql.ddl;

import org.jspecify.annotations.NullMarked;
