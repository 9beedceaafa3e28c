/// Halcyon for Testcontainers. Needs only the client, so it runs on Java 17.
@NullMarked
package io.halcyon.testcontainers;

import org.jspecify.annotations.NullMarked;
