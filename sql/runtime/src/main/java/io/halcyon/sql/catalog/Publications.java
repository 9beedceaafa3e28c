package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.PublicationDescriptor.Operation;
import io.halcyon.sql.catalog.TableReplication.Membership;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The publications in one version of the catalog, and what they publish. Thread-safe.
public final class Publications {
  private final CatalogSnapshot catalog;
  private volatile @Nullable List<PublicationDescriptor> all;
  // The tables that have passed `requireIdentity`: their ids for updates, negated for deletes.
  private final Set<Integer> identified = ConcurrentHashMap.newKeySet();
  // The results of `includes`, by table id.
  private final Map<Integer, Boolean> included = new ConcurrentHashMap<>();

  /// A publication that publishes a table's changes.
  ///
  /// @param relation the table or the ancestor as which it reports them
  /// @param level how far `relation` is above the table
  record Route(PublicationDescriptor publication, TableDescriptor relation, int level) {
    @Nullable Membership membership() {
      return relation.replication().in(publication.id());
    }
  }

  Publications(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  /// Returns the visible publications, by id.
  public List<PublicationDescriptor> all() {
    List<PublicationDescriptor> known = all;
    if (known == null) {
      known = catalog.ofKind(PublicationDescriptor.class);
      all = known;
    }
    return known;
  }

  /// Returns the current database's publication with this name, or null.
  public @Nullable PublicationDescriptor named(String name) {
    ObjectName wanted = new ObjectName(-catalog.database().id(), name);
    return CatalogSnapshot.only(PublicationDescriptor.class, catalog.holders(wanted)).stream()
        .findAny()
        .orElse(null);
  }

  /// @throws SqlError 42704 if the current database has no publication with this name
  public PublicationDescriptor require(String name) {
    PublicationDescriptor found = named(name);
    if (found == null) {
      throw missing(name);
    }
    return found;
  }

  public static SqlError missing(String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "publication \"%s\" does not exist".formatted(name));
  }

  /// Returns whether a publication can have the object.
  public static boolean isPublishable(@Nullable Descriptor object) {
    return object instanceof TableDescriptor table
        && table.materialized() == null
        && !table.temporary()
        && !table.replication().unlogged();
  }

  /// Returns whether any publication has a table or one of its partitions, for any operation.
  public boolean includes(TableDescriptor table) {
    return !all().isEmpty()
        && included.computeIfAbsent(
            table.id(),
            _ ->
                Lists.any(
                    catalog.partitions().subtree(table), each -> !routes(all(), each).isEmpty()));
  }

  /// Returns a publication that would report the inserts of a table as those of an ancestor if it
  /// became a partition of `parent`, and does not publish it yet; null if there is none. No
  /// subscriber of it has the table's rows, or would copy them.
  public @Nullable PublicationDescriptor hiding(TableDescriptor table, TableDescriptor parent) {
    for (PublicationDescriptor publication : all()) {
      if (isPublishable(table)
          && publication.operations().contains(Operation.INSERT)
          && route(publication, parent) != null
          && route(publication, table) == null) {
        return publication;
      }
    }
    return null;
  }

  /// Returns the tables that a publication lists, by id.
  public List<TableDescriptor> members(PublicationDescriptor publication) {
    return Lists.filter(
        CatalogSnapshot.only(
            TableDescriptor.class, catalog.lookUp(Lookup.REFERENCE, publication.id())),
        table -> table.replication().in(publication.id()) != null);
  }

  /// Returns the tables as which a publication reports changes, by id.
  public List<TableDescriptor> tables(PublicationDescriptor publication) {
    List<Descriptor> named = new ArrayList<>(members(publication));
    publication.schemas().forEach(each -> named.addAll(catalog.inSchema(each.schema())));
    if (publication.allTables()) {
      named.addAll(catalog.in(publication.database()).all());
    }
    Map<Integer, TableDescriptor> found = new TreeMap<>();
    for (TableDescriptor table : CatalogSnapshot.only(TableDescriptor.class, named)) {
      for (TableDescriptor each :
          publication.viaRoot() ? List.of(table) : catalog.partitions().leaves(table)) {
        Route route = route(publication, each);
        if (route != null) {
          found.put(route.relation().id(), route.relation());
        }
      }
    }
    return List.copyOf(found.values());
  }

  /// Returns the entry whose column list and row filter apply to one of a publication's {@link
  /// #tables}; null if it is published whole.
  public static @Nullable Membership restriction(
      PublicationDescriptor publication, TableDescriptor relation) {
    return publication.hasSchema(relation.schema())
        ? null
        : relation.replication().in(publication.id());
  }

  private @Nullable Route route(PublicationDescriptor publication, TableDescriptor table) {
    if (!isPublishable(table)
        || catalog.databaseOf(table) != publication.database()
        || (table.partitioned() && !publication.viaRoot())) {
      return null;
    }
    List<TableDescriptor> chain = catalog.partitions().withAncestors(table);
    for (int level = chain.size() - 1; level >= 0; level--) {
      TableDescriptor each = chain.get(level);
      if (publication.allTables()
          || publication.hasSchema(each.schema())
          || each.replication().in(publication.id()) != null) {
        return publication.viaRoot()
            ? new Route(publication, each, level)
            : new Route(publication, table, 0);
      }
    }
    return null;
  }

  private List<Route> routes(List<PublicationDescriptor> publications, TableDescriptor table) {
    return publications.stream().flatMap(each -> Stream.ofNullable(route(each, table))).toList();
  }

  /// Returns what some publications publish of a table's changes; null if none has the table. Those
  /// that report the changes as the topmost ancestor determine the columns and the row filters.
  ///
  /// @throws SqlError 0A000 if these publications have different column lists for it
  public @Nullable PublishedTable resolve(
      List<PublicationDescriptor> publications, TableDescriptor table) {
    List<Route> routes = routes(publications, table);
    if (routes.isEmpty()) {
      return null;
    }
    int level = routes.stream().mapToInt(Route::level).max().orElseThrow();
    List<Route> topmost = Lists.filter(routes, route -> route.level() == level);
    TableDescriptor relation = topmost.getFirst().relation();
    Set<Operation> operations = EnumSet.noneOf(Operation.class);
    routes.forEach(route -> operations.addAll(route.publication().operations()));
    if (level > 0) {
      // Truncating a partition does not empty its ancestor.
      operations.remove(Operation.TRUNCATE);
    }
    List<List<ColumnDescriptor>> lists =
        topmost.stream().map(Publications::columns).distinct().toList();
    if (lists.size() > 1) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot use different column lists for table \"%s.%s\" in different publications"
              .formatted(catalog.schemaName(relation.schema()), relation.name()));
    }
    return new PublishedTable(relation, lists.getFirst(), operations, filters(topmost));
  }

  private static List<ColumnDescriptor> columns(Route route) {
    Membership entry = restriction(route.publication(), route.relation());
    List<Integer> listed = entry == null ? List.of() : entry.columns();
    return route.relation().columns().stream()
        .filter(column -> column.copied() && (listed.isEmpty() || listed.contains(column.id())))
        .sorted(Comparator.comparingInt(ColumnDescriptor::id))
        .toList();
  }

  /// A row is published if it passes the filter of any publication that has the operation.
  private static Map<Operation, String> filters(List<Route> routes) {
    Map<Operation, String> filters = new EnumMap<>(Operation.class);
    Set<Operation> unfiltered = EnumSet.of(Operation.TRUNCATE);
    for (Route route : routes) {
      Membership entry = restriction(route.publication(), route.relation());
      String filter = entry == null ? null : entry.filter();
      for (Operation operation : route.publication().operations()) {
        if (filter == null) {
          unfiltered.add(operation);
        } else {
          filters.merge(operation, "(" + filter + ")", (one, other) -> one + " OR " + other);
        }
      }
    }
    filters.keySet().removeAll(unfiltered);
    return filters;
  }

  /// Checks that subscribers could identify the rows that a statement updates or deletes. A
  /// partitioned table always passes, because its partitions have their own replica identities.
  ///
  /// @param operation `UPDATE` or `DELETE`
  /// @throws SqlError 55000 or 42P10, as {@link ReplicaIdentityCheck#require}
  public void requireIdentity(TableDescriptor table, Operation operation) {
    if (all().isEmpty() || table.partitioned()) {
      return;
    }
    int key = operation == Operation.UPDATE ? table.id() : -table.id();
    if (!identified.contains(key)) {
      new ReplicaIdentityCheck(table, operation)
          .require(
              Lists.filter(
                  routes(all(), table),
                  route -> route.publication().operations().contains(operation)));
      identified.add(key);
    }
  }
}
