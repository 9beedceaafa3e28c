/// A client's session: transaction control, prepared statements, cursors, `COPY` and the PL/pgSQL
/// interpreter. It runs statements through package `statement`. Start with `SqlSession`.
@NullMarked
package io.halcyon.sql.session;

import org.jspecify.annotations.NullMarked;
