/// Converts expressions and queries to the text that the catalog stores, and analyzes that text. It
/// edits no catalog. Start with {@link io.halcyon.sql.ddl.expression.StoredSql}.
@NullMarked
package io.halcyon.sql.ddl.expression;

import org.jspecify.annotations.NullMarked;
