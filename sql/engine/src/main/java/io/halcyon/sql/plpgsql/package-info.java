/// The parser and syntax tree of the supported subset of PL/pgSQL, for `DO` and functions. Start
/// with {@link io.halcyon.sql.plpgsql.PlpgsqlParser}; package `interpreter` runs the result. Knows
/// no transaction.
@NullMarked
package io.halcyon.sql.plpgsql;

import org.jspecify.annotations.NullMarked;
