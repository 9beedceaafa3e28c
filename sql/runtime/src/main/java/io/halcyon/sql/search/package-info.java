/// Full-text search as in chapter 12 of PostgreSQL's manual
/// (docs/internals/sql-execution.md#text-search): a {@link io.halcyon.sql.search.Configuration}
/// makes lexemes of a text's {@link io.halcyon.sql.search.Tokenizer tokens}, a {@link
/// io.halcyon.sql.value.TsVector} has those of a document, and a {@link
/// io.halcyon.sql.value.TsQuery} asks for some.
@NullMarked
package io.halcyon.sql.search;

import org.jspecify.annotations.NullMarked;
