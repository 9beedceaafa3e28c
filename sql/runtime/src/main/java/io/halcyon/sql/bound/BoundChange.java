package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A statement that changes rows, whose names and types are decided.
public sealed interface BoundChange {
  /// Returns what it reads: the rows to be inserted or changed.
  BoundQuery source();

  Target target();

  Returning returning();

  /// Returns what it sets, checks and returns, for each row; of a `MERGE`, only what it checks.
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

  /// Returns whether it looks at the columns of its table's rows, which is to read them.
  boolean reads();

  /// The table that is changed.
  ///
  /// @param relation as queries see it
  /// @param stored as sources of changes see it: with the stored value of the row as one column
  ///   more
  /// @param defaults what each column is given where nothing else is, over no columns; of generated
  ///   columns, over those of the table; null for NULL
  /// @param kinds of its columns
  /// @param checks what its policies demand of this statement
  /// @param views that the statement changes it through, the outermost first
  record Target(
      RelationDescriptor relation,
      RelationDescriptor stored,
      List<@Nullable BoundExpression> defaults,
      List<Kind> kinds,
      RowChecks checks,
      List<View> views) {
    /// A view that the table is changed through.
    ///
    /// @param check what has to be true of rows once they are written; null for nothing
    public record View(RelationDescriptor relation, @Nullable BoundExpression check) {}

    /// Returns a view whose triggers are called in place of the change. Its rows have no stored
    /// value.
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

    /// Returns whether it is {@linkplain #ofTriggers such a view}.
    public boolean isView() {
      return relation.definition() != null;
    }

    /// Returns whether a view demands anything of the rows that are written.
    public boolean checksViews() {
      return Lists.any(views, view -> view.check() != null);
    }

    public Target through(List<View> others) {
      return new Target(relation, stored, defaults, kinds, checks, others);
    }

    public Target checking(RowChecks others) {
      return new Target(relation, stored, defaults, kinds, others, views);
    }

    /// Who decides a column's value.
    public enum Kind {
      /// The statement, or else its default.
      PLAIN,
      /// The system, from the other columns.
      GENERATED,
      /// A sequence, unless the statement insists.
      IDENTITY_ALWAYS,
      /// The statement, or else a sequence.
      IDENTITY_BY_DEFAULT;

      public boolean isIdentity() {
        return this == IDENTITY_ALWAYS || this == IDENTITY_BY_DEFAULT;
      }

      public boolean takesValues() {
        return this == PLAIN || this == IDENTITY_BY_DEFAULT;
      }

      /// Returns why a column that is not plain takes no value.
      public String detail(String column) {
        return this == GENERATED
            ? "Column \"%s\" is a generated column.".formatted(column)
            : "Column \"%s\" is an identity column defined as GENERATED ALWAYS.".formatted(column);
      }
    }
  }

  /// What is returned of each row that was changed.
  ///
  /// @param given whether there is such a clause
  /// @param expressions over the row as it is after the change (for `DELETE`, before), and behind
  ///   it what the source has beside
  record Returning(boolean given, List<OutputColumn> columns, List<BoundExpression> expressions) {
    public static final Returning NONE = new Returning(false, List.of(), List.of());
  }

  /// `INSERT`.
  ///
  /// @param values what each column of the table is given, over the rows of the source; null for
  ///   what the system makes
  record Insert(
      Target target,
      BoundQuery source,
      List<@Nullable BoundExpression> values,
      @Nullable Conflict conflict,
      Returning returning,
      boolean reads)
      implements BoundChange {}

  /// `ON CONFLICT`.
  ///
  /// @param elements what the unique index is on, over the table's columns; empty if none is named
  /// @param predicate of the index, over the table's columns; null for none
  /// @param constraint named instead; null if none is
  /// @param update null for `DO NOTHING`
  record Conflict(
      Position at,
      List<BoundExpression> elements,
      @Nullable BoundExpression predicate,
      @Nullable String constraint,
      @Nullable ConflictUpdate update) {}

  /// `DO UPDATE`.
  ///
  /// @param assignments by ordinal, over the columns of the row that is there (with its stored
  ///   value), and behind them those of the row that was to be inserted
  /// @param where over the same; null for all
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
      implements BoundChange {}

  /// `MERGE`.
  ///
  /// @param source the rows of what is merged, `sourceWidth` columns, beside those of
  ///   `target.stored`: NULLs where there is none
  record Merge(Target target, BoundQuery source, int sourceWidth, List<When> whens)
      implements BoundChange {
    @Override
    public Returning returning() {
      return Returning.NONE;
    }

    @Override
    public boolean reads() {
      return true;
    }

    /// `WHEN … THEN …`: of the clauses that are for a row the first counts.
    ///
    /// @param condition over the rows of the source; null for all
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

    /// What is done with a row.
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
    /// @param values what each column of the table is given, over the rows of the source; null for
    ///   what the system makes
    public record Add(List<@Nullable BoundExpression> values) implements Action {}
  }

  /// `DELETE`.
  ///
  /// @param source its first columns are those of `target.stored`
  record Delete(Target target, BoundQuery source, Returning returning, boolean reads)
      implements BoundChange {}
}
