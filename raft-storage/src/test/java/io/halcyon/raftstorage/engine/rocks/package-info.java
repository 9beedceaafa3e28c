/// Tests of this part of the store.
@NullMarked
package io.halcyon.raftstorage.engine.rocks;

import org.jspecify.annotations.NullMarked;
