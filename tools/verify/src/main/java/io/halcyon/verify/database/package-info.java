/// The database interface that workloads use, and its implementation over the Java client.
/// Independent of the workloads. Start at {@link io.halcyon.verify.database.Database}.
@NullMarked
package io.halcyon.verify.database;

import org.jspecify.annotations.NullMarked;
