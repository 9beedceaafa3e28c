package io.halcyon.router.admin;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.TableMove;
import io.halcyon.sql.engine.spread.MoveReport;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the moves of tables for the cluster's description, which must not depend on the catalog's
/// shard. If that does not respond in time, the result is the last one. Thread-safe.
public final class TableMoves implements Supplier<List<TableMove>> {
  private static final Logger log = LoggerFactory.getLogger(TableMoves.class);
  private static final long WAIT_SECONDS = 3;
  private static final String UNNAMED = "a table";

  private final Supplier<List<MoveReport>> reports;
  private volatile List<TableMove> last = List.of();

  // Guarded by this.
  private CompletableFuture<List<TableMove>> reading = CompletableFuture.completedFuture(List.of());

  /// @param reports blocks on the catalog's shard
  public TableMoves(Supplier<List<MoveReport>> reports) {
    this.reports = reports;
  }

  @Override
  public List<TableMove> get() {
    return current().copy().completeOnTimeout(last, WAIT_SECONDS, TimeUnit.SECONDS).join();
  }

  private synchronized CompletableFuture<List<TableMove>> current() {
    if (reading.isDone()) {
      reading = CompletableFuture.supplyAsync(this::read, Thread::startVirtualThread);
    }
    return reading;
  }

  private List<TableMove> read() {
    try {
      last = Lists.map(reports.get(), TableMoves::message);
    } catch (HalcyonException | SqlError e) {
      // The findings about shards say why.
      log.atDebug().addKeyValue("problem", e.getMessage()).log("the moves of tables were not read");
    }
    return last;
  }

  private static TableMove message(MoveReport report) {
    return TableMove.newBuilder()
        .setState(TableMove.State.valueOf(report.state().name()))
        .setTable(report.table())
        .setColocates(report.colocates())
        .setCause(report.move().cause().word())
        .setReason(report.move().reason())
        .setHeldBack(report.heldBack())
        .setMillis(report.move().millis())
        .build();
  }

  /// Returns a cluster's description for readers who may not learn the names of tables. A reason or
  /// an error can contain one too.
  public static GetClusterResponse withoutNames(GetClusterResponse cluster) {
    GetClusterResponse.Builder anonymous = cluster.toBuilder();
    for (TableMove.Builder move : anonymous.getTableMovesBuilderList()) {
      move.setTable(UNNAMED);
      if (move.getCause().equals("foreign_key")) {
        move.setReason("a foreign key links its shard key with that of a spread table");
      }
      if (!move.getHeldBack().isEmpty()) {
        move.setHeldBack("it is held back; halcyon doctor says why");
      }
    }
    return anonymous.build();
  }

  /// Describes a move, for example `spread shop.public.orders`.
  public static String change(TableMove move) {
    return (move.getColocates() ? "colocate " : "spread ")
        + move.getTable()
        + (move.getState() == TableMove.State.RUNNING ? " (in progress)" : "");
  }

  /// Returns a finding for each table that should spread and cannot.
  static List<Finding> findings(List<TableMove> moves) {
    return moves.stream()
        .filter(move -> move.getState() == TableMove.State.HELD_BACK)
        .map(move ->
            new Finding(
                Finding.Severity.NOTICE,
                move.getTable().equals(UNNAMED) ? UNNAMED : "table " + move.getTable(),
                "should spread (%s), but %s".formatted(move.getReason(), move.getHeldBack()),
                "one shard has all its data and load; ALTER TABLE ... SET (placement = spread) "
                    + "moves it now, and waits for the transactions that use it"))
        .toList();
  }
}
