/// Logical decoding: turns the committed changes of stored rows into the messages of PostgreSQL's
/// `pgoutput` plugin (docs/internals/logical-decoding.md). It knows neither slots nor connections.
/// Start reading at {@link io.halcyon.sql.pgoutput.LogicalDecoder}.
@NullMarked
package io.halcyon.sql.pgoutput;

import org.jspecify.annotations.NullMarked;
