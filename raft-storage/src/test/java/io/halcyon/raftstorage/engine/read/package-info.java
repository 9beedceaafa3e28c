/// Tests of this part of the store.
@NullMarked
package io.halcyon.raftstorage.engine.read;

import org.jspecify.annotations.NullMarked;
