@NullMarked
package io.halcyon.router.feed.sink;

import org.jspecify.annotations.NullMarked;
