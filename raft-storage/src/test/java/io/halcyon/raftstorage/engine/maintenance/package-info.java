/// Tests of this part of the store.
@NullMarked
package io.halcyon.raftstorage.engine.maintenance;

import org.jspecify.annotations.NullMarked;
