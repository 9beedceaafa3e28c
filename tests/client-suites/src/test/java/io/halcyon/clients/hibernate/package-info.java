/// Hibernate: its schema tool, entities with relations, queries, locks.
@NullMarked
package io.halcyon.clients.hibernate;

import org.jspecify.annotations.NullMarked;
