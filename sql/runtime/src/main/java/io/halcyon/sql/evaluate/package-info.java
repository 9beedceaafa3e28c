/// Vectorized evaluation of bound expressions over batches.
///
/// An expression is compiled once to a tree of nodes. Each node computes a vector from its
/// operands' vectors. A conditional operand, such as a `CASE` branch or the right side of `AND`, is
/// evaluated over a batch of only the rows that reach it, so kernels need no selection vectors.
/// Start with `CompiledExpression`.
@NullMarked
package io.halcyon.sql.evaluate;

import org.jspecify.annotations.NullMarked;
