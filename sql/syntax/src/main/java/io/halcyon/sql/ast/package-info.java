/// The syntax tree of a statement, before name resolution.
///
/// It consists of sealed interfaces and records, and is immutable (the lists are unmodifiable).
/// Every node has its source position, which equality ignores. Names follow PostgreSQL's grammar.
/// Start with `Statement` and `Expression`.
@NullMarked
package io.halcyon.sql.ast;

import org.jspecify.annotations.NullMarked;
