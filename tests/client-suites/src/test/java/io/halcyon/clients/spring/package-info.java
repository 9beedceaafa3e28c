/// Spring's transactions, exception translation and retries.
@NullMarked
package io.halcyon.clients.spring;

import org.jspecify.annotations.NullMarked;
