/// The engine's side of a connection: its current transaction, the dispatch of its statements, its
/// open results and the sandbox of stored expressions. Knows no protocol and no client. Start with
/// `DistributedEngineSession` and `StatementDispatcher`.
@NullMarked
package io.halcyon.sql.engine.session;

import org.jspecify.annotations.NullMarked;
