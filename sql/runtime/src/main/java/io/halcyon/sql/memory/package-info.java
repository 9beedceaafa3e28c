/// The memory of statements and sessions, and the files to which operators spill. It knows nothing
/// of queries. A process has one {@link io.halcyon.sql.memory.ProcessMemory}, a statement one
/// {@link io.halcyon.sql.memory.MemoryBudget}, and an operator one {@link
/// io.halcyon.sql.memory.OperatorMemory}.
@NullMarked
package io.halcyon.sql.memory;

import org.jspecify.annotations.NullMarked;
