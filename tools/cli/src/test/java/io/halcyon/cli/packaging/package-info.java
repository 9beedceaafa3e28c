/// Checks of the packaged jars.
@NullMarked
package io.halcyon.cli.packaging;

import org.jspecify.annotations.NullMarked;
