/// The parser and syntax tree of the supported subset of PL/pgSQL, for `DO` and functions. Start
/// with {@link io.halcyon.sql.procedural.BlockReader}; the session runs the result. Knows no
/// transaction.
@NullMarked
package io.halcyon.sql.procedural;

import org.jspecify.annotations.NullMarked;
