/// Crashes, partitions, clock steps and disk failures in an embedded cluster.
@NullMarked
package io.halcyon.integration.faults;

import org.jspecify.annotations.NullMarked;
