/// The implementations of functions and operators: vectorized over primitives where that is faster,
/// otherwise row by row.
///
/// Each family has one class, which registers its methods under PostgreSQL's internal names. The
/// package does not depend on syntax, name resolution or the typing of expressions. Start with
/// `Kernels`.
@NullMarked
package io.halcyon.sql.kernel;

import org.jspecify.annotations.NullMarked;
