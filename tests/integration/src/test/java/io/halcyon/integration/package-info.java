/// Tests that start clusters, by area. This package has the helpers that several areas use.
@NullMarked
package io.halcyon.integration;

import org.jspecify.annotations.NullMarked;
