package io.halcyon.sql.engine.transaction;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.store.SpareObjectIds;
import io.halcyon.sql.catalog.store.StatisticsCache;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.storage.Storage;

/// What all transactions of a process share.
///
/// @param cluster the storage, for work outside a transaction
/// @param colocatedLoadBytesMax the size at which a bulk load leaves its colocation group
record TransactionResources(
    Storage cluster,
    CatalogCache catalogs,
    SpareObjectIds spareIds,
    StatisticsCache statistics,
    LocalStatistics counters,
    ProcessMemory memory,
    long statementBytesMax,
    long colocatedLoadBytesMax,
    PhysicalClock clock) {}
