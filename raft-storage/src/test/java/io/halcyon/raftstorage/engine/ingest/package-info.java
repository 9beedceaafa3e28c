/// Tests of this part of the store.
@NullMarked
package io.halcyon.raftstorage.engine.ingest;

import org.jspecify.annotations.NullMarked;
