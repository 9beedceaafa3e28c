/// A SQL transaction: a storage transaction that is bound to a version of the catalog, with its
/// temporary tables and running statements. Knows no session and runs no statement. Start with
/// `EngineTransaction` and `TransactionFactory`.
@NullMarked
package io.halcyon.sql.engine.transaction;

import org.jspecify.annotations.NullMarked;
