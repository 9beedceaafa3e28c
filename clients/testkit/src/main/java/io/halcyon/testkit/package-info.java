/// A cluster in one JVM for tests, with kills, pauses, partitions and clock faults. Start at {@link
/// io.halcyon.testkit.Halcyon} or {@link io.halcyon.testkit.HalcyonTest}.
@NullMarked
package io.halcyon.testkit;

import org.jspecify.annotations.NullMarked;
