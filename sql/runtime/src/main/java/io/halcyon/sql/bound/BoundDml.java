package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A DML statement whose names and types are resolved.
public sealed interface BoundDml {
  /// Returns the query that produces the rows to be inserted or modified.
  BoundQuery source();

  Target target();

  Returning returning();

  /// Returns the expressions that the statement assigns, checks and returns for each row.
  default List<BoundExpression> computed() {
    List<@Nullable BoundExpression> all = new ArrayList<>(returning().expressions());
    all.addAll(target().checks().conditions());
    target().views().forEach(view -> all.add(view.check()));
    switch (this) {
      case Insert insert -> {
        all.addAll(insert.values());
        if (insert.conflict() != null && insert.conflict().update() != null) {
          all.addAll(insert.conflict().update().assignments().values());
          all.add(insert.conflict().update().where());
        }
      }
      case Update update -> all.addAll(update.assignments().values());
      case Merge merge -> merge.whens().forEach(when -> when.addComputed(all));
      case Delete _ -> {}
    }
    List<BoundExpression> present = new ArrayList<>(all.size());
    for (BoundExpression each : all) {
      if (each != null) {
        present.add(each);
      }
    }
    return present;
  }

  /// Returns whether the statement references columns of its target's rows, which counts as reading
  /// them.
  boolean reads();

  /// The target table.
  ///
  /// @param relation the table as queries see it
  /// @param stored the table as DML sources see it, with the stored row value as an extra column
  /// @param defaults each column's default; null for NULL. Only the expressions of generated
  ///   columns reference the table's columns
  /// @param kinds the kind of each column
  /// @param checks the checks that the table's policies and the views impose on this statement
  /// @param views the views that the statement writes through, outermost first
  record Target(
      RelationDescriptor relation,
      RelationDescriptor stored,
      List<@Nullable BoundExpression> defaults,
      List<Kind> kinds,
      RowChecks checks,
      List<View> views) {
    /// A view that the statement writes through.
    ///
    /// @param check the predicate that written rows must satisfy; null for none
    public record View(RelationDescriptor relation, @Nullable BoundExpression check) {}

    /// Returns the target for a view with `INSTEAD OF` triggers. Its rows have no stored value.
    public static Target ofTriggers(RelationDescriptor view) {
      int width = view.columns().size();
      return new Target(
          view,
          view,
          Collections.<@Nullable BoundExpression>nCopies(width, null),
          Collections.nCopies(width, Kind.PLAIN),
          RowChecks.NONE,
          List.of());
    }

    /// Returns whether the target is {@linkplain #ofTriggers a view with triggers}.
    public boolean isView() {
      return relation.definition() != null;
    }

    /// Returns whether a view's check option applies to the written rows.
    public boolean checksViews() {
      return Lists.any(views, view -> view.check() != null);
    }

    public Target through(List<View> others) {
      return new Target(relation, stored, defaults, kinds, checks, others);
    }

    public Target checking(RowChecks others) {
      return new Target(relation, stored, defaults, kinds, others, views);
    }

    /// The source of a column's value.
    public enum Kind {
      /// The statement, or else the column's default.
      PLAIN,
      /// An expression over the other columns.
      GENERATED,
      /// A sequence, unless the statement has `OVERRIDING SYSTEM VALUE`.
      IDENTITY_ALWAYS,
      /// The statement, or else a sequence.
      IDENTITY_BY_DEFAULT;

      public boolean isIdentity() {
        return this == IDENTITY_ALWAYS || this == IDENTITY_BY_DEFAULT;
      }

      public boolean takesValues() {
        return this == PLAIN || this == IDENTITY_BY_DEFAULT;
      }

      /// Returns the error detail for a column that does not accept a value.
      public String detail(String column) {
        return this == GENERATED
            ? "Column \"%s\" is a generated column.".formatted(column)
            : "Column \"%s\" is an identity column defined as GENERATED ALWAYS.".formatted(column);
      }
    }
  }

  /// The `RETURNING` clause.
  ///
  /// @param given whether the statement has the clause
  /// @param expressions expressions over the new row (for `DELETE`, the old row), followed by the
  ///   other columns of the source
  record Returning(boolean given, List<OutputColumn> columns, List<BoundExpression> expressions) {
    public static final Returning NONE = new Returning(false, List.of(), List.of());
  }

  /// `INSERT`.
  ///
  /// @param values the value of each table column, over the source rows; null where the system
  ///   generates it
  record Insert(
      Target target,
      BoundQuery source,
      List<@Nullable BoundExpression> values,
      @Nullable Conflict conflict,
      Returning returning,
      boolean reads)
      implements BoundDml {}

  /// `ON CONFLICT`.
  ///
  /// @param elements the key expressions of the unique index, over the table's columns; empty if
  ///   none are given
  /// @param predicate the index predicate, over the table's columns; null for none
  /// @param constraint the constraint that is named instead; null for none
  /// @param update null for `DO NOTHING`
  record Conflict(
      Position at,
      List<BoundExpression> elements,
      @Nullable BoundExpression predicate,
      @Nullable String constraint,
      @Nullable ConflictUpdate update) {}

  /// `DO UPDATE`.
  ///
  /// @param assignments by ordinal, over the columns of the existing row (with its stored value),
  ///   followed by those of the proposed row
  /// @param where a predicate over the same columns; null for all rows
  record ConflictUpdate(
      SortedMap<Integer, BoundExpression> assignments, @Nullable BoundExpression where) {}

  /// `UPDATE`.
  ///
  /// @param source its first columns are those of `target.stored`
  /// @param assignments by ordinal, over the rows of the source
  record Update(
      Target target,
      BoundQuery source,
      SortedMap<Integer, BoundExpression> assignments,
      Returning returning,
      boolean reads)
      implements BoundDml {}

  /// `MERGE`.
  ///
  /// @param source `sourceWidth` columns of the merged rows, joined with the columns of
  ///   `target.stored`, which are NULL if no row matches
  record Merge(Target target, BoundQuery source, int sourceWidth, List<When> whens)
      implements BoundDml {
    @Override
    public Returning returning() {
      return Returning.NONE;
    }

    @Override
    public boolean reads() {
      return true;
    }

    /// `WHEN … THEN …`. The first clause that applies to a row is executed.
    ///
    /// @param condition a predicate over the source rows; null for all rows
    public record When(boolean matched, @Nullable BoundExpression condition, Action action) {
      private void addComputed(List<@Nullable BoundExpression> all) {
        all.add(condition);
        switch (action) {
          case Add(var values) -> all.addAll(values);
          case Replace(var assignments) -> all.addAll(assignments.values());
          case Nothing _, Remove _ -> {}
        }
      }
    }

    /// The action of a `WHEN` clause.
    public sealed interface Action {}

    /// `DO NOTHING`.
    public record Nothing() implements Action {}

    /// `DELETE`.
    public record Remove() implements Action {}

    /// `UPDATE`.
    ///
    /// @param assignments by ordinal, over the rows of the source
    public record Replace(SortedMap<Integer, BoundExpression> assignments) implements Action {}

    /// `INSERT`.
    ///
    /// @param values the value of each table column, over the source rows; null where the system
    ///   generates it
    public record Add(List<@Nullable BoundExpression> values) implements Action {}
  }

  /// `DELETE`.
  ///
  /// @param source its first columns are those of `target.stored`
  record Delete(Target target, BoundQuery source, Returning returning, boolean reads)
      implements BoundDml {}
}
