package io.halcyon.sql.session;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import org.jspecify.annotations.Nullable;

/// Why a trigger calls its function.
///
/// @param schema the name of the table's
/// @param old the row as it was, with the columns that can be named; null if there is none
/// @param now the row as it is to be, likewise
public record Firing(
    TriggerDescriptor trigger,
    Event event,
    TableDescriptor table,
    String schema,
    @Nullable Object @Nullable [] old,
    @Nullable Object @Nullable [] now) {}
