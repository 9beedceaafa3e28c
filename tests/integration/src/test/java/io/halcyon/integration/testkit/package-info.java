/// The testkit itself: the embedded cluster and the JUnit extension.
@NullMarked
package io.halcyon.integration.testkit;

import org.jspecify.annotations.NullMarked;
