/// Tests of this part of the store.
@NullMarked
package io.halcyon.raftstorage.engine.move;

import org.jspecify.annotations.NullMarked;
