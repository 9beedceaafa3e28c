/// Full-text search as in chapter 12 of PostgreSQL's manual
/// (docs/internals/sql-execution.md#text-search). A {@link io.halcyon.sql.search.Configuration}
/// normalizes a text's {@link io.halcyon.sql.search.Tokenizer tokens} to lexemes. A {@link
/// io.halcyon.sql.value.TsVector} holds a document's lexemes, and a {@link
/// io.halcyon.sql.value.TsQuery} is a predicate over them.
@NullMarked
package io.halcyon.sql.search;

import org.jspecify.annotations.NullMarked;
