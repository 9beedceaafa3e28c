/// Which release this is, and with which others it works together.
@NullMarked
package io.halcyon.rpc.release;

import org.jspecify.annotations.NullMarked;
