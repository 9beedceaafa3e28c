package io.halcyon.sql.access;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.index.DisjunctionMatch;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.index.NearestNeighbours;
import io.halcyon.sql.index.TermCondition;
import io.halcyon.sql.index.TermScan;
import io.halcyon.sql.statistics.Selectivity;
import io.halcyon.sql.statistics.TableProfile;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Enumerates and costs the ways to read a table: its primary index, and its ordered, inverted and
/// vector indexes. It uses only descriptors and statistics. The optimizer chooses among the paths
/// by the order and the number of rows that a plan needs. Stateless.
public final class AccessPathEnumerator {
  private static final Position NOWHERE = new Position(0);

  /// The assumed size of a relation whose rows are computed, such as a system table.
  private static final double COMPUTED_ROWS = 100;

  /// The ranges of an `OR` lose the order of the index, so they must be this much narrower.
  private static final double DISJUNCTION_GAIN_MIN = 2;

  /// Without statistics, one range of a list is assumed to be this much narrower than a single one.
  private static final double LISTED_RANGE = 0.05;

  private AccessPathEnumerator() {}

  /// Returns the paths of an access, the cheapest first; at least one.
  public static List<AccessPath> paths(
      TableMetadata tables, TableAccess access, SessionContext session) {
    return paths(tables, access, session, TableProfile::selectivity);
  }

  /// Like {@link #paths(TableMetadata, TableAccess, SessionContext)}, with other estimates.
  public static List<AccessPath> paths(
      TableMetadata tables,
      TableAccess access,
      SessionContext session,
      Function<TableProfile, Selectivity> estimates) {
    if (access.relation().kind().computed()) {
      double rows = COMPUTED_ROWS / (1 + access.conditions().size());
      return List.of(new AccessPath("Seq Scan", 0, false, rows, COMPUTED_ROWS, List.of()));
    }
    IndexedTable table = tables.indexes(access.relation()).seenBy(session);
    List<AccessPath> paths =
        indexPaths(table, estimates.apply(tables.profile(access.relation())), access);
    return table.table().partitioned()
        ? PartitionedPaths.of(table, tables.partitions(table.table())).adjust(paths, access)
        : paths;
  }

  /// Returns the cheapest path for a scan that needs no plan and no order, such as that of a
  /// constraint check.
  public static AccessPath cheapest(
      TableMetadata tables, TableAccess access, SessionContext session) {
    return paths(tables, access, session).getFirst().inAnyOrder();
  }

  /// Returns the path for an unordered scan of one partition. A plan covers the partitioned table
  /// as a whole, so the engine asks for this path when it reaches the partition, which may have
  /// further indexes.
  public static AccessPath cheapestInPartition(
      TableMetadata tables, TableAccess access, SessionContext session) {
    List<AccessPath> paths = paths(tables, access, session);
    boolean atShards =
        tables.readsFreely() && access.rowsMax() == Long.MAX_VALUE && !paths.getFirst().guessed();
    return Collections.min(
            paths,
            Comparator.comparingDouble(each -> atShards ? each.costInAnyOrder() : each.cost()))
        .inAnyOrder();
  }

  /// Returns the path through a vector index to the approximately first rows; null if no index has
  /// that order. The cost assumes the default settings of `hnsw`.
  public static @Nullable AccessPath nearestPath(
      TableMetadata tables, TableAccess access, TopN topN, SessionContext session) {
    if (access.relation().kind().computed()) {
      return null;
    }
    NearestNeighbours search =
        NearestNeighbours.of(tables.indexes(access.relation()).seenBy(session), access, topN);
    if (search == null) {
      return null;
    }
    IndexDescriptor index = search.index().index();
    double cost =
        Math.pow(tables.profile(access.relation()).rows(), 0.75) * AccessCosts.SHARD_ROW
            + topN.count() * AccessCosts.entry(false);
    return new AccessPath(
        "Vector Index Scan using " + index.name(),
        index.number(),
        false,
        topN.count(),
        cost,
        List.of());
  }

  /// Returns the predicates of an access that bound what a path reads. The others are only checked
  /// on each row.
  public static List<BoundExpression> boundingPredicates(
      TableMetadata tables, TableAccess access, AccessPath path) {
    if (access.relation().kind().computed()) {
      return List.of();
    }
    IndexedTable table = tables.indexes(access.relation());
    DisjunctionMatch operands =
        path.disjuncts() == 0
            ? null
            : DisjunctionMatch.of(table.scannedIndex(path.index()), access.conditions());
    if (operands != null) {
      return operands.boundingPredicates(access.conditions());
    }
    IndexMatch match =
        table.scannedIndex(path.index()).match(Comparison.among(access.conditions()));
    List<BoundExpression> bounding = new ArrayList<>(match.boundingPredicates(access.conditions()));
    TermScan scan = TermScan.of(table.indexNumbered(path.index()), access.conditions());
    if (scan != null) {
      scan.conditions().stream()
          .map(TermCondition::condition)
          .filter(each -> !bounding.contains(each))
          .forEach(bounding::add);
    }
    return bounding;
  }

  private static List<AccessPath> indexPaths(
      IndexedTable table, Selectivity selectivity, TableAccess access) {
    List<Comparison> comparisons = Comparison.among(access.conditions());
    Set<Integer> needed = access.neededColumns();
    double matching = selectivity.rows() * selectivity.ofConditions(access.conditions());
    List<AccessPath> paths = new ArrayList<>();
    // Inverted indexes come first, because their estimate also limits the rows of the other paths.
    for (IndexLayout index : table.indexes()) {
      TermScan scan = TermScan.of(index, access.conditions());
      if (scan != null && isUsable(table, index, access)) {
        IndexMatch keys = table.primary().match(comparisons);
        double found =
            scan.conditions().stream()
                .mapToDouble(
                    each -> selectivity.sampled(each.condition()).orElse(TermScan.SELECTIVITY))
                .min()
                .orElseThrow();
        double read = Math.max(1, estimateEntries(keys, selectivity) * found);
        matching = Math.min(matching, read);
        PathEstimate estimate = new PathEstimate(read, Math.max(1, matching), false, true);
        paths.add(invertedScan(scan, table.primary(), keys, estimate, access));
      }
    }
    for (IndexLayout index : table.indexes()) {
      if (index.index().inverted() || !isUsable(table, index, access)) {
        continue;
      }
      IndexMatch match = index.match(comparisons);
      boolean covering = index.entries().covers(needed);
      double read = estimateEntries(match, selectivity);
      if (index.predicate() != null) {
        // The index has at least the matching rows, however its predicate and its bounds correlate.
        read =
            Math.clamp(matching, Math.min(read, partialEntries(index, match, selectivity)), read);
      }
      double rows = Math.min(read, Math.max(1, matching));
      boolean guessed = !match.isUnique() && Lists.any(match.bounds(), selectivity::guesses);
      PathEstimate estimate = new PathEstimate(read, rows, covering, guessed);
      addIndexScans(paths, index, List.of(match), estimate, access);
      if (index.index().primary() && match.isUnique() && !paths.getLast().orderedPerValue()) {
        break; // No other index beats a single-row lookup by primary key.
      }
      addDisjunctionScans(paths, index, match, estimate, selectivity, access);
    }
    paths.sort(Comparator.comparingDouble(AccessPath::cost));
    return paths;
  }

  /// A secondary index is usable if it is complete, has all wanted rows, and refers to them by keys
  /// that are not outdated.
  private static boolean isUsable(IndexedTable table, IndexLayout index, TableAccess access) {
    return index.index().primary()
        || (index.index().isPublic()
            && !table.primary().entries().hasOutdatedKeys()
            && index.containsAllRows(access.conditions()));
  }

  /// The row estimates of one access path.
  ///
  /// @param read how many entries are read
  /// @param rows how many rows are returned
  /// @param covering whether the index covers all needed columns
  /// @param guessed whether `read` was estimated without statistics
  private record PathEstimate(double read, double rows, boolean covering, boolean guessed) {}

  /// Adds the paths that read the ranges of each operand of an `OR`.
  ///
  /// @param whole the bounds by the conjuncts alone, for which `estimate` holds
  private static void addDisjunctionScans(
      List<AccessPath> paths,
      IndexLayout index,
      IndexMatch whole,
      PathEstimate estimate,
      Selectivity selectivity,
      TableAccess access) {
    DisjunctionMatch match = DisjunctionMatch.of(index, access.conditions());
    if (match == null) {
      return;
    }
    double read = 0;
    double ranges = 0;
    boolean guessed = false;
    for (IndexMatch operand : match.operands()) {
      boolean guesses = !operand.isUnique() && Lists.any(operand.bounds(), selectivity::guesses);
      boolean closed = operand.lower() != null && operand.upper() != null;
      read +=
          Math.max(
              1, estimateEntries(operand, selectivity) * (guesses && closed ? LISTED_RANGE : 1));
      ranges += Selectivity.combinations(operand.equal());
      guessed |= guesses;
    }
    // The ranges lie within those of the conjuncts, whatever guesses say.
    if (guessed || DISJUNCTION_GAIN_MIN * ranges <= Selectivity.combinations(whole.equal())) {
      read = Math.min(read, estimate.read() / DISJUNCTION_GAIN_MIN);
    }
    if (DISJUNCTION_GAIN_MIN * read <= estimate.read()) {
      PathEstimate narrower =
          new PathEstimate(
              read,
              Math.clamp(read, 1, Math.max(1, estimate.rows())),
              estimate.covering(),
              guessed);
      addIndexScans(paths, index, match.operands(), narrower, access);
    }
  }

  /// @param matches one, or one for each operand of an `OR`
  private static void addIndexScans(
      List<AccessPath> paths,
      IndexLayout index,
      List<IndexMatch> matches,
      PathEstimate estimate,
      TableAccess access) {
    IndexMatch match = matches.getFirst();
    boolean several = matches.size() > 1;
    boolean points = matches.stream().allMatch(IndexMatch::isUnique);
    boolean oneShard = several ? match.isColocated() : match.isSingleShard();
    boolean covering = estimate.covering();
    double cost =
        AccessCosts.START
            + AccessCosts.reach(match, oneShard)
            + estimate.read() * AccessCosts.entry(covering);
    boolean canPushDown = covering && access.lock() == null && !points;
    double atShards =
        canPushDown
            ? Math.max(0, estimate.read() - (double) AccessCosts.LONG_ROWS * matches.size())
            : 0;
    double inAnyOrder = cost - atShards * (1 - AccessCosts.SHARD_ROW);
    String name;
    if (index.index().primary() && match.isUnbounded()) {
      name = "Seq Scan";
    } else {
      name =
          (covering && !index.index().primary() ? "Index Only Scan" : "Index Scan")
              + " using "
              + index.index().name();
    }
    int number = index.index().number();
    boolean orderedPerValue =
        several || Lists.any(match.equal(), c -> c.kind() == Comparison.Kind.IN);
    for (boolean reverse : new boolean[] {false, true}) {
      List<SortKey> ordering = ordering(index, access.relation(), reverse);
      if (!reverse || !ordering.isEmpty()) {
        // A reverse scan costs slightly more, so that it is chosen only when needed.
        paths.add(
            new AccessPath(
                name,
                number,
                reverse,
                estimate.rows(),
                reverse ? cost * 1.01 : cost,
                reverse ? cost * 1.01 : inAnyOrder,
                estimate.guessed(),
                ordering,
                orderedPerValue,
                oneShard,
                points,
                several ? matches.size() : 0,
                AccessPath.Demand.ALL));
      }
    }
  }

  /// @param keys the bounds on the primary key
  private static AccessPath invertedScan(
      TermScan scan,
      IndexLayout primary,
      IndexMatch keys,
      PathEstimate estimate,
      TableAccess access) {
    // The posting lists are read first, and then the rows.
    double cost =
        2 * AccessCosts.START
            + AccessCosts.reach(keys, keys.isSingleShard())
            + estimate.read() * AccessCosts.entry(false);
    return new AccessPath(
        "Inverted Index Scan using " + scan.index().index().name(),
        scan.index().index().number(),
        false,
        estimate.rows(),
        cost,
        cost,
        true,
        ordering(primary, access.relation(), false),
        false,
        keys.isSingleShard(),
        false,
        0,
        AccessPath.Demand.ALL);
  }

  /// Returns the estimated number of entries to read.
  private static double estimateEntries(IndexMatch match, Selectivity selectivity) {
    double all = selectivity.rows();
    if (match.isUnique()) {
      return Math.min(Selectivity.combinations(match.equal()), all);
    }
    return Math.max(1, all * selectivity.of(match.bounds()));
  }

  /// Returns the estimated number of entries to read from a partial index.
  private static double partialEntries(
      IndexLayout index, IndexMatch match, Selectivity selectivity) {
    List<Comparison> known = new ArrayList<>(match.bounds());
    List<BoundExpression> others = new ArrayList<>();
    for (BoundExpression requirement : index.requirements()) {
      Comparison comparison = Comparison.of(requirement);
      if (comparison == null || selectivity.guesses(comparison)) {
        others.add(requirement);
      } else {
        known.add(comparison);
      }
    }
    // A default is no reason to expect a small index.
    double ofOthers =
        Lists.any(others, each -> Comparison.of(each) != null)
            ? Selectivity.UNKNOWN
            : selectivity.ofConditions(others);
    return Math.max(1, selectivity.rows() * selectivity.of(known) * ofOthers);
  }

  private static List<SortKey> ordering(
      IndexLayout index, RelationDescriptor relation, boolean reverse) {
    List<SortKey> ordering = new ArrayList<>();
    for (KeyPart part : index.entries().order()) {
      if (part.type().hasOutdatedKeys()) {
        break;
      }
      if (part.ordinal() < 0) {
        BoundExpression computed = index.expressions().get(part.expression());
        // A relabelled column would pass for the column, whose order may differ.
        if (LossyKeys.isLossy(part.type())
            || Comparison.subject(computed) instanceof BoundExpression.Column) {
          break;
        }
        ordering.add(
            new SortKey(
                BoundExpression.Relabel.collatingLike(part.type(), computed),
                part.order().descending() != reverse,
                part.order().nullsFirst() != reverse));
        continue;
      }
      RelationDescriptor.Column column = relation.columns().get(part.ordinal());
      ordering.add(
          new SortKey(
              BoundExpression.Relabel.collatingLike(
                  part.type(),
                  new BoundExpression.Column(
                      NOWHERE,
                      column.type(),
                      column.modifier(),
                      0,
                      part.ordinal(),
                      relation.name(),
                      column.name())),
              part.order().descending() != reverse,
              (column.notNull() ? part.order().descending() : part.order().nullsFirst())
                  != reverse));
    }
    return ordering;
  }
}
