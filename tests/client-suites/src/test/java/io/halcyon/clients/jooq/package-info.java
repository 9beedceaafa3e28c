/// jOOQ: queries without generated code, and what its generator reads.
@NullMarked
package io.halcyon.clients.jooq;

import org.jspecify.annotations.NullMarked;
