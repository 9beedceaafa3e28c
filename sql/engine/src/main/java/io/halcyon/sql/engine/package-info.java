/// The entry point of the SQL engine, which builds the components of the subpackages and opens
/// sessions on them. No subpackage refers back to it. Knows no protocol and no client. Start with
/// `DistributedSqlEngine`.
@NullMarked
package io.halcyon.sql.engine;

import org.jspecify.annotations.NullMarked;
