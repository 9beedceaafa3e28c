/// PostgreSQL's lexical rules: from statement text to a list of tokens.
///
/// This package does not depend on the grammar. Start with `Lexer`.
@NullMarked
package io.halcyon.sql.lexer;

import org.jspecify.annotations.NullMarked;
