/// Runs the statements that modify rows, in a given transaction: `INSERT`, `UPDATE`, `DELETE`,
/// `MERGE`, `COPY FROM` and `CREATE TABLE AS`. Knows no session. Start with `DmlStatementRunner`
/// and `DmlRunner`.
@NullMarked
package io.halcyon.sql.engine.dml;

import org.jspecify.annotations.NullMarked;
