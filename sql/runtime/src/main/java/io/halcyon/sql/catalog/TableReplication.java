package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.runtime.Lists;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table's replica identity, and its entries in the publications that list it.
///
/// @param index the id of the index of {@link ReplicaIdentity#INDEX}, which may have been dropped;
///   otherwise 0
/// @param unlogged whether the table is `UNLOGGED`, which only keeps it out of publications
/// @param rebuild null unless the table's storage began as a copy of its rows
public record TableReplication(
    ReplicaIdentity identity,
    int index,
    List<Membership> memberships,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean unlogged,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Rebuild rebuild) {
  public static final TableReplication DEFAULT =
      new TableReplication(ReplicaIdentity.DEFAULT, 0, List.of(), false, null);

  /// Tells change feeds that a rewrite, such as that of `REINDEX`, has changed no row.
  ///
  /// @param from the storage id that the table had before the transaction
  /// @param alone whether the statement was the only one of its transaction
  public record Rebuild(int from, boolean alone) {}

  /// A row of `pg_publication_rel`.
  ///
  /// @param id the row's OID
  /// @param columns the ascending ids of the published columns; empty for all
  /// @param filter the row filter, as SQL; null for all rows
  /// @param filterColumns the ids of the columns that the filter reads
  public record Membership(
      int id,
      int publication,
      List<Integer> columns,
      @Nullable String filter,
      List<Integer> filterColumns) {
    public Membership {
      columns = List.copyOf(columns);
      filterColumns = List.copyOf(filterColumns);
    }

    public boolean uses(int column) {
      return columns.contains(column) || filterColumns.contains(column);
    }

    private Membership respelled(UnaryOperator<String> respelled) {
      return filter == null
          ? this
          : new Membership(id, publication, columns, respelled.apply(filter), filterColumns);
    }
  }

  public TableReplication {
    memberships = List.copyOf(memberships);
  }

  /// Returns the entry in a publication; null if that does not list the table.
  public @Nullable Membership in(int publication) {
    return memberships.stream()
        .filter(each -> each.publication() == publication)
        .findAny()
        .orElse(null);
  }

  /// Returns a copy with another entry in a publication.
  ///
  /// @param now null removes the entry
  public TableReplication with(int publication, @Nullable Membership now) {
    Stream<Membership> others =
        memberships.stream().filter(each -> each.publication() != publication);
    return new TableReplication(
        identity, index, Stream.concat(others, Stream.ofNullable(now)).toList(), unlogged, rebuild);
  }

  public TableReplication identifiedBy(ReplicaIdentity newIdentity, int newIndex) {
    return new TableReplication(newIdentity, newIndex, memberships, unlogged, rebuild);
  }

  public TableReplication withUnlogged(boolean now) {
    return new TableReplication(identity, index, memberships, now, rebuild);
  }

  public TableReplication withRebuild(@Nullable Rebuild now) {
    return new TableReplication(identity, index, memberships, unlogged, now);
  }

  public TableReplication withoutMemberships() {
    return new TableReplication(identity, index, List.of(), unlogged, rebuild);
  }

  /// @param change gets the id of a publication and the row filter for it
  TableReplication withFilters(BiFunction<Integer, String, String> change) {
    return new TableReplication(
        identity,
        index,
        Lists.map(
            memberships, each -> each.respelled(sql -> change.apply(each.publication(), sql))),
        unlogged,
        rebuild);
  }

  TableReplication respelled(UnaryOperator<String> respelled) {
    return new TableReplication(
        identity,
        index,
        Lists.map(memberships, each -> each.respelled(respelled)),
        unlogged,
        rebuild);
  }

  /// Returns a copy with other ids for its index, its entries and their publications.
  ///
  /// @param indexes the table's indexes, with their old ids
  public TableReplication renumbered(IntUnaryOperator ids, List<IndexDescriptor> indexes) {
    return new TableReplication(
            identity,
            // The id of a dropped index could become that of another.
            Lists.any(indexes, each -> each.id() == index) ? ids.applyAsInt(index) : 0,
            Lists.map(
                memberships,
                each ->
                    new Membership(
                        ids.applyAsInt(each.id()),
                        ids.applyAsInt(each.publication()),
                        each.columns(),
                        each.filter(),
                        each.filterColumns())),
            unlogged,
            null)
        .respelled(text -> RegclassIds.withRelations(text, ids));
  }

  /// Keeps {@link #DEFAULT} out of the stored descriptors, which earlier releases read.
  static final class OmitDefault {
    @Override
    public boolean equals(@Nullable Object replication) {
      return DEFAULT.equals(replication);
    }

    @Override
    public int hashCode() {
      return DEFAULT.hashCode();
    }
  }
}
