/// The binder turns syntax trees into bound trees. It resolves names, infers types and makes
/// conversions explicit, as PostgreSQL does (its manual, chapter 10).
///
/// A bound tree is sealed, immutable and typed. It keeps only source positions from the text, for
/// errors. Tables, types and functions are looked up through the `Catalog` port. Start with
/// `QueryBinder` and `ExpressionBinder`.
@NullMarked
package io.halcyon.sql.bind;

import org.jspecify.annotations.NullMarked;
