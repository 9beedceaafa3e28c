/// Compares the Java client with pgjdbc on one cluster. Start at {@link
/// io.halcyon.bench.drivers.DriversCommand}.
@NullMarked
package io.halcyon.bench.drivers;

import org.jspecify.annotations.NullMarked;
