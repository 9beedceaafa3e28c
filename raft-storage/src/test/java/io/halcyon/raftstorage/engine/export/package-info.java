/// Tests of this part of the store.
@NullMarked
package io.halcyon.raftstorage.engine.export;

import org.jspecify.annotations.NullMarked;
