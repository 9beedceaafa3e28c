/// Compares a cluster of many databases with one of few. Start at `DatabasesCommand`.
@NullMarked
package io.halcyon.bench.databases;

import org.jspecify.annotations.NullMarked;
