/// Defines functions, procedures, aggregates, triggers and policies. It runs none of them. Start
/// with {@link io.halcyon.sql.ddl.routine.CreateFunctionExecutor}.
@NullMarked
package io.halcyon.sql.ddl.routine;

import org.jspecify.annotations.NullMarked;
