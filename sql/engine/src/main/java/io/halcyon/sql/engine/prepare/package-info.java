/// Binds a statement against a transaction's catalog, and describes what it reads, writes and
/// calls. Executes nothing. Start with `StatementPreparer` and `PreparedStatement`.
@NullMarked
package io.halcyon.sql.engine.prepare;

import org.jspecify.annotations.NullMarked;
