/// Access paths: the planner enumerates and costs them from {@link
/// io.halcyon.sql.access.TableMetadata}, and the engine executes the chosen one behind {@link
/// io.halcyon.sql.access.Tables}. Nothing here reads a row. Start with {@link
/// io.halcyon.sql.access.AccessPathEnumerator}.
@NullMarked
package io.halcyon.sql.access;

import org.jspecify.annotations.NullMarked;
