@NullMarked
package io.halcyon.router.destination;

import org.jspecify.annotations.NullMarked;
