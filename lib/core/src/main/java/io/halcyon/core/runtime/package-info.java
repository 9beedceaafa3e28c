/// The only source of randomness, and the clocks that threads use for waiting.
@NullMarked
package io.halcyon.core.runtime;

import org.jspecify.annotations.NullMarked;
