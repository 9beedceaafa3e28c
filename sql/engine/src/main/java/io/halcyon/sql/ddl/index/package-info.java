/// Defines indexes: access methods, operator classes and their options. Package `table.backfill`
/// builds the entries. Start with {@link io.halcyon.sql.ddl.index.CreateIndexExecutor}.
@NullMarked
package io.halcyon.sql.ddl.index;

import org.jspecify.annotations.NullMarked;
