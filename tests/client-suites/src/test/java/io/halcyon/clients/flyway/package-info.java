/// Flyway: migrations from files, two at a time, repeated and validated.
@NullMarked
package io.halcyon.clients.flyway;

import org.jspecify.annotations.NullMarked;
