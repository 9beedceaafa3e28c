package io.halcyon.integration.sql.costs;

import io.halcyon.core.key.StoredKey;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Records the reads and commits of SQL sessions. A real router can lose its catalog lease at any
/// time, so reads of the catalog are left out.
final class TableRequests {
  private TableRequests() {}

  interface Work {
    void run() throws Exception;
  }

  static List<Request> of(EmbeddedCluster cluster, Work work) throws Exception {
    List<Request> sent = new CopyOnWriteArrayList<>();
    cluster
        .router()
        .observe(request -> {
          sent.add(request);
          return _ -> {};
        });
    try {
      work.run();
    } finally {
      cluster.router().observe(RequestObserver.NONE);
    }
    return sent.stream().filter(TableRequests::counts).toList();
  }

  private static boolean counts(Request request) {
    return switch (request) {
      case Request.Read read ->
          !read.spans().stream().map(Span::start).allMatch(TableRequests::isOfCatalog);
      case Request.Prepare _, Request.Commit _, Request.CommitOnePhase _, Request.Abort _ -> true;
      default -> false;
    };
  }

  private static boolean isOfCatalog(Key key) {
    int table = StoredKey.SQL_PREFIX_BYTES - Short.BYTES;
    return Arrays.equals(CatalogStore.versionKey(), 0, table, key.bytes(), 0, table);
  }
}
