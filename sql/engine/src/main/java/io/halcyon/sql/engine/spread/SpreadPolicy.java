package io.halcyon.sql.engine.spread;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.TableMove.Cause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Decides which tables of one colocation group should spread. Pure.
///
/// No table returns by itself, and a reason is one table's, or ends with the tables that it
/// removes. So under constant data and load, the policy comes to rest.
record SpreadPolicy(SpreadSettings settings) {
  static final String KEPT = "its placement is set to colocated";

  private static final double CPU_SATURATED = 0.8;
  private static final double CPU_SPARE = 0.6;

  /// With less of its leader's requests, a group gains more from moving the others away.
  private static final double DOMINANT_PART = 2 / 3.0;

  /// A colocated table.
  ///
  /// @param automatic whether it may spread by itself
  /// @param keyShare the part of the group's recent row accesses that went to it by key
  /// @param follows the name of a table that has spread by itself, and whose shard key a foreign
  ///   key links with its own; null if there is none
  record Table(int id, boolean automatic, long bytes, double keyShare, @Nullable String follows) {}

  /// @param heldBack why the table cannot spread; empty if it can
  record Decision(int table, Cause cause, String reason, String heldBack) {}

  /// Returns whether a group saturates its leader with requests that more shards would share.
  boolean isHot(GroupLoad load) {
    return load.keyRate() >= settings.keyRate()
        && load.keyRate() >= DOMINANT_PART * load.leaderRate()
        && load.hottestKeyRate() <= load.keyRate() / 2
        && load.cpu() >= CPU_SATURATED
        && load.leastOtherCpu() < CPU_SPARE;
  }

  /// Returns at most one decision for each table, the most urgent first.
  ///
  /// @param load null unless it has lasted
  List<Decision> decide(List<Table> tables, @Nullable GroupLoad load) {
    List<Table> bySize = new ArrayList<>(tables);
    bySize.sort(Comparator.comparingLong(Table::bytes).reversed().thenComparingInt(Table::id));
    List<Decision> decisions = new ArrayList<>();
    List<Table> staying = new ArrayList<>();
    for (Table table : bySize) {
      Decision decision = ofTable(table, load);
      if (decision != null) {
        decisions.add(decision);
      }
      if (decision == null || !table.automatic()) {
        staying.add(table);
      }
    }
    Decision ofGroup = ofGroup(staying);
    if (ofGroup != null && !Lists.any(decisions, each -> each.table() == ofGroup.table())) {
      decisions.add(ofGroup);
    }
    // Transactions on linked tables need two phases until the last of them has moved.
    decisions.sort(Comparator.comparing(each -> each.cause() != Cause.FOREIGN_KEY));
    return decisions;
  }

  private @Nullable Decision ofTable(Table table, @Nullable GroupLoad load) {
    if (table.bytes() >= settings.tableBytes()) {
      return decision(
          table, Cause.SIZE, size(table.bytes()) + "; the limit is " + size(settings.tableBytes()));
    }
    if (load != null
        && isHot(load)
        && table.keyShare() > 0.5
        && table.bytes() >= settings.hotTableBytesMin()) {
      return decision(
          table,
          Cause.LOAD,
          String.format(
              Locale.ROOT,
              "about %,.0f single-key requests/s; the machine of its leader is at %.0f%% CPU",
              table.keyShare() * load.keyRate(),
              100 * load.cpu()));
    }
    return table.follows() != null && table.automatic()
        ? decision(
            table, Cause.FOREIGN_KEY, "a foreign key links its shard key with " + table.follows())
        : null;
  }

  /// @param staying the largest first
  private @Nullable Decision ofGroup(List<Table> staying) {
    long bytes = staying.stream().mapToLong(Table::bytes).sum();
    if (staying.isEmpty() || bytes < settings.groupBytes()) {
      return null;
    }
    // If the tables that must stay exceed the limit by themselves, moving the rest cannot meet it.
    List<Table> kept = Lists.filter(staying, table -> !table.automatic());
    Table largest =
        kept.stream().mapToLong(Table::bytes).sum() >= settings.groupBytes()
            ? kept.getFirst()
            : Lists.filter(staying, Table::automatic).getFirst();
    return decision(
        largest,
        Cause.GROUP_SIZE,
        "its colocation group has %s; the limit is %s"
            .formatted(size(bytes), size(settings.groupBytes())));
  }

  private static Decision decision(Table table, Cause cause, String reason) {
    return new Decision(table.id(), cause, reason, table.automatic() ? "" : KEPT);
  }

  private static String size(long bytes) {
    return bytes < 10 << 20
        ? String.format(Locale.ROOT, "%,d KiB", bytes >> 10)
        : String.format(Locale.ROOT, "%,d MiB", bytes >> 20);
  }
}
