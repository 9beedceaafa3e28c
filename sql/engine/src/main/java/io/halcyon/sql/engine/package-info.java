/// Runs statements in transactions over the storage port, and schema changes as jobs. Knows no
/// protocol and no client. Start with `DistributedSqlEngine` and `DistributedEngineSession`.
@NullMarked
package io.halcyon.sql.engine;

import org.jspecify.annotations.NullMarked;
