/// Halcyon as a target of the load generator, through its Java client. Start at {@link
/// io.halcyon.bench.halcyon.HalcyonTarget}.
@NullMarked
package io.halcyon.bench.halcyon;

import org.jspecify.annotations.NullMarked;
