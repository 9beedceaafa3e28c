/// Defines tables with their constraints and partitions, views and sequences. It knows no `ALTER
/// TABLE` executor. Start with {@link io.halcyon.sql.ddl.relation.CreateTableExecutor}.
@NullMarked
package io.halcyon.sql.ddl.relation;

import org.jspecify.annotations.NullMarked;
