/// One database with every type and every kind of object, put through every operation that copies,
/// moves or removes data. Start at {@link io.halcyon.integration.everything.SampleDatabase}.
@NullMarked
package io.halcyon.integration.everything;

import org.jspecify.annotations.NullMarked;
