/// Maintains stored data in transactions of its own: `ANALYZE`, the retraining of vector indexes,
/// garbage collection and erasure. Knows no session. Start with `BackgroundMaintenance` and
/// `AnalyzeRunner`.
@NullMarked
package io.halcyon.sql.engine.maintenance;

import org.jspecify.annotations.NullMarked;
