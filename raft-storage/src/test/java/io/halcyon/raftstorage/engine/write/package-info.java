/// Tests of this part of the store.
@NullMarked
package io.halcyon.raftstorage.engine.write;

import org.jspecify.annotations.NullMarked;
