/// Recall and rate of nearest-neighbour searches, over JDBC. Start with {@link
/// io.halcyon.bench.vector.VectorCommand}.
@NullMarked
package io.halcyon.bench.vector;

import org.jspecify.annotations.NullMarked;
