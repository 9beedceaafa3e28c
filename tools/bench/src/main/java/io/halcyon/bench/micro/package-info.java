/// JMH microbenchmarks of the code on the path of every operation. Run them with `bench jmh`.
@NullMarked
package io.halcyon.bench.micro;

import org.jspecify.annotations.NullMarked;
