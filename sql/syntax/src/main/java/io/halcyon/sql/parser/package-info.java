/// PostgreSQL 15's grammar: from tokens to syntax trees.
///
/// The parser uses recursive descent, with precedence climbing for expressions. There is one class
/// for each family of productions, named after it. Names are not resolved here. Start with
/// `Parser`.
@NullMarked
package io.halcyon.sql.parser;

import org.jspecify.annotations.NullMarked;
