/// The key-value API: transactions, reads, change feeds and erasure.
@NullMarked
package io.halcyon.integration.kv;

import org.jspecify.annotations.NullMarked;
