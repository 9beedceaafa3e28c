/// The engine's services for the functions of a statement or a job, with one class for each. Knows
/// nothing of how statements are dispatched or retried. Start with `DistributedSessionServices`.
@NullMarked
package io.halcyon.sql.engine.services;

import org.jspecify.annotations.NullMarked;
