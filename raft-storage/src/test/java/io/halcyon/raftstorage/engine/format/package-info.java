/// Tests of this part of the store.
@NullMarked
package io.halcyon.raftstorage.engine.format;

import org.jspecify.annotations.NullMarked;
