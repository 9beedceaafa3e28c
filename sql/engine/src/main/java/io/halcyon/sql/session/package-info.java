/// A client's session: transaction control, prepared statements, cursors and `COPY`. It runs
/// statements through the interfaces of package `statement`, and knows no storage. Start with
/// `SqlSession` and `SessionTransaction`.
@NullMarked
package io.halcyon.sql.session;

import org.jspecify.annotations.NullMarked;
