/// The directories, buckets and Kafka clusters that the operator has named for jobs, and their
/// credentials. Knows no job. Start with `Destinations`.
@NullMarked
package io.halcyon.router.destination;

import org.jspecify.annotations.NullMarked;
