/// The cluster versions at which features began.
@NullMarked
package io.halcyon.core.version;

import org.jspecify.annotations.NullMarked;
