/// Checks the .proto files against those of the last release.
@NullMarked
package io.halcyon.proto;

import org.jspecify.annotations.NullMarked;
