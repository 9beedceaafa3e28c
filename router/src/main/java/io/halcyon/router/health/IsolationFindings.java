package io.halcyon.router.health;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RouterIsolation;
import io.halcyon.router.admin.Finding;
import io.halcyon.router.sql.DefaultIsolation;
import io.halcyon.router.sql.SerializationFailures;
import io.halcyon.sql.settings.TransactionModes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds routers whose default isolation levels differ, and frequent serialization failures. Pure.
final class IsolationFindings {
  /// From this many failures in {@link SerializationFailures#WINDOW} on, they are frequent.
  private static final int FAILURES_MIN = 10;

  private static final int ROUTERS_SHOWN_MAX = 3;
  private static final String WHERE = "default isolation";
  private static final String READ_COMMITTED = DefaultIsolation.READ_COMMITTED.sqlName();

  private IsolationFindings() {}

  static List<Finding> of(ClusterState state, List<RouterIsolation> routers) {
    String altered =
        state.getSettingsMap().get(ClusterSettings.SQL_PREFIX + TransactionModes.DEFAULT_ISOLATION);
    Map<String, List<String>> byLevel =
        routers.stream()
            .collect(
                Collectors.groupingBy(
                    RouterIsolation::getDefaultIsolation,
                    TreeMap::new,
                    Collectors.mapping(RouterIsolation::getAddress, Collectors.toList())));
    List<Finding> findings = new ArrayList<>();
    if (byLevel.size() > 1) {
      findings.add(disagreement(byLevel, altered));
    }
    long failures =
        routers.stream().mapToLong(RouterIsolation::getRecentSerializationFailures).sum();
    if (failures >= FAILURES_MIN) {
      findings.add(
          new Finding(
              Finding.Severity.NOTICE,
              "transactions",
              "clients received %d serialization failures (40001) in the last %d minutes"
                  .formatted(failures, SerializationFailures.WINDOW.toMinutes()),
              "if the applications do not retry, " + remedy(byLevel, altered)));
    }
    return findings;
  }

  private static Finding disagreement(Map<String, List<String>> byLevel, @Nullable String altered) {
    String levels =
        byLevel.entrySet().stream()
            .map(each -> each.getKey() + " at " + abbreviated(each.getValue()))
            .collect(Collectors.joining("; "));
    return new Finding(
        Finding.Severity.NOTICE,
        WHERE,
        "the routers disagree: " + levels,
        "restart them with the same --default-isolation (router.sql.default-isolation); "
            + (altered == null
                ? "until then a session's level depends on its router"
                : "for now ALTER SYSTEM overrides it with " + altered));
  }

  private static String abbreviated(List<String> addresses) {
    int more = addresses.size() - ROUTERS_SHOWN_MAX;
    return more <= 0
        ? String.join(", ", addresses)
        : String.join(", ", addresses.subList(0, ROUTERS_SHOWN_MAX)) + " and " + more + " more";
  }

  private static String remedy(Map<String, List<String>> byLevel, @Nullable String altered) {
    boolean alreadySet =
        altered == null
            ? byLevel.keySet().stream().allMatch(READ_COMMITTED::equals)
            : altered.startsWith("read ");
    if (alreadySet) {
      return "find the session, role or database that chooses a stricter level than the cluster's"
          + " read committed (router.sql.default-isolation)";
    }
    return "start the routers with --default-isolation=read-committed (router.sql.default-isolation)"
        + (altered == null ? "" : " and run ALTER SYSTEM RESET default_transaction_isolation");
  }
}
