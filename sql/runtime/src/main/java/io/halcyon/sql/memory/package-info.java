/// Where statements keep rows: memory, of which the process has one budget, and temporary files for
/// what has no room there. It knows nothing of queries. Start with {@link
/// io.halcyon.sql.memory.ProcessMemory}; operators meet {@link
/// io.halcyon.sql.memory.OperatorMemory}.
@NullMarked
package io.halcyon.sql.memory;

import org.jspecify.annotations.NullMarked;
