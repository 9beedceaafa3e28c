/// Databases, partitions and online schema changes.
@NullMarked
package io.halcyon.integration.sql.ddl;

import org.jspecify.annotations.NullMarked;
