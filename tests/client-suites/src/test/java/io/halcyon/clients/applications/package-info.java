/// Unchanged applications with six concurrent users, at both isolation levels, on Halcyon and on
/// PostgreSQL. Start with `Comparison`.
@NullMarked
package io.halcyon.clients.applications;

import org.jspecify.annotations.NullMarked;
