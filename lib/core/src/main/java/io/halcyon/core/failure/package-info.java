/// The reasons why a request can fail: a closed set of kinds, each of which documents what the
/// caller should do next.
@NullMarked
package io.halcyon.core.failure;

import org.jspecify.annotations.NullMarked;
