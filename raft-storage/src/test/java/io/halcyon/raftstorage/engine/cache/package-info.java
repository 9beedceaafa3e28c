/// Tests of this part of the store.
@NullMarked
package io.halcyon.raftstorage.engine.cache;

import org.jspecify.annotations.NullMarked;
