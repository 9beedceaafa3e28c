/// Compares the CPU time per operation of two builds. It sees the servers only as a client and
/// through `/proc`, so that any release can be one of them. Start at {@link
/// io.halcyon.bench.compare.Comparison}.
@NullMarked
package io.halcyon.bench.compare;

import org.jspecify.annotations.NullMarked;
