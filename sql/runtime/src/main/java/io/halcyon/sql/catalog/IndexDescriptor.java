package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An index of a table; its rows themselves are the primary one.
///
/// @param id its OID
/// @param number in the keys of its entries; that of the primary index is {@link #PRIMARY}
/// @param constraint whether it is there for a constraint of its name
/// @param parts what its keys are made of, before the columns of the primary key
/// @param include ids of further columns that entries hold
/// @param predicate condition of the rows that it has, as SQL; null for all
/// @param partFrom the first of the parts whose values decide an entry's shard
/// @param partCount how many do, one after the other. If they are the columns by which rows are
///   distributed, entries are where their rows are (the index is *local*), else it is *global*
/// @param storage the number of the keys of its entries; 0 for that of its table
/// @param deferrable whether rows of one transaction may violate its constraint for a while
/// @param declared the columns of a primary key as they were written, if `DISTRIBUTE BY` has given
///   its parts another order; else none
/// @param local whether it was created `WITH (local)`, and so is local whatever its parts are
public record IndexDescriptor(
    int id,
    int number,
    String name,
    boolean unique,
    boolean constraint,
    boolean nullsNotDistinct,
    List<Part> parts,
    List<Integer> include,
    @Nullable String predicate,
    int partFrom,
    int partCount,
    State state,
    @Nullable String comment,
    int storage,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean deferrable,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean initiallyDeferred,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Integer> declared,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean local)
    implements Deferrable {
  public static final int PRIMARY = 1;

  public IndexDescriptor {
    parts = List.copyOf(parts);
    include = List.copyOf(include);
    declared = List.copyOf(Objects.requireNonNullElse(declared, List.of()));
  }

  /// An index whose entries are under its table's number.
  public IndexDescriptor(
      int id,
      int number,
      String name,
      boolean unique,
      boolean constraint,
      boolean nullsNotDistinct,
      List<Part> parts,
      List<Integer> include,
      @Nullable String predicate,
      int partFrom,
      int partCount,
      State state,
      @Nullable String comment) {
    this(
        id,
        number,
        name,
        unique,
        constraint,
        nullsNotDistinct,
        parts,
        include,
        predicate,
        partFrom,
        partCount,
        state,
        comment,
        0,
        false,
        false,
        List.of(),
        false);
  }

  /// How far a schema change has come with it.
  public enum State {
    /// Entries are removed with their rows, and never made.
    DELETE_ONLY,
    /// Entries are kept, and not read: older rows may lack theirs.
    WRITE_ONLY,
    /// All is there.
    PUBLIC
  }

  /// A part of the key.
  ///
  /// @param column its id; 0 for an expression
  /// @param expression as SQL; null for a column
  /// @param type OID of an expression's type; 0 for a column
  /// @param terms what an inverted index takes of its values; null in an ordered index
  /// @param exclusion null unless the index is that of an exclusion constraint
  /// @param vector null unless it is the one part of a vector index, which is inverted
  /// @param collation null for that of the column, or for an expression in code point order
  public record Part(
      int column,
      @Nullable String expression,
      int type,
      boolean descending,
      boolean nullsFirst,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable OperatorClass terms,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Exclusion exclusion,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable VectorIndexOptions vector,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Collation collation) {
    /// A part of an ordered index.
    public Part(
        int column, @Nullable String expression, int type, boolean descending, boolean nullsFirst) {
      this(column, expression, type, descending, nullsFirst, null, null, null, null);
    }

    /// Returns the same part over another table's columns.
    Part onColumns(IntUnaryOperator ids) {
      VectorIndexOptions options =
          vector == null
              ? null
              : new VectorIndexOptions(
                  vector.method(),
                  vector.parameters(),
                  Lists.map(vector.columns(), ids::applyAsInt));
      return new Part(
          column == 0 ? 0 : ids.applyAsInt(column),
          expression,
          type,
          descending,
          nullsFirst,
          terms,
          exclusion,
          options,
          collation);
    }

    Part withExpression(String text, int newType) {
      return new Part(
          0, text, newType, descending, nullsFirst, terms, exclusion, vector, collation);
    }

    /// Returns it as a part of an inverted index.
    public Part inverted(OperatorClass by) {
      return new Part(column, expression, type, descending, nullsFirst, by, null, null, collation);
    }

    /// Returns it as the part of a vector index.
    public Part clustered(OperatorClass by, VectorIndexOptions options) {
      return new Part(
          column, expression, type, descending, nullsFirst, by, null, options, collation);
    }

    /// Returns it as a part of an exclusion constraint.
    public Part excluding(Exclusion by) {
      return new Part(column, expression, type, descending, nullsFirst, null, by, null, collation);
    }

    /// Returns the operator of a part of an exclusion constraint.
    public Exclusion.Operator operator() {
      return Objects.requireNonNull(exclusion).operator();
    }

    public Part collated(@Nullable Collation by) {
      return new Part(
          column, expression, type, descending, nullsFirst, terms, exclusion, vector, by);
    }

    /// Returns the type of its values, with the collation of its keys.
    public SqlType typeIn(TableDescriptor table) {
      return collation == null ? declaredIn(table) : declaredIn(table).collated(collation);
    }

    private SqlType declaredIn(TableDescriptor table) {
      if (column != 0) {
        return table.columnById(column).sqlType();
      }
      // Shards know of users' types only those of columns.
      return Stream.concat(
              Stream.ofNullable(Types.find(type)),
              table.columns().stream().map(ColumnDescriptor::sqlType))
          .filter(each -> each.oid() == type)
          .findFirst()
          .orElseThrow(() ->
              SqlError.unsupported("an index over values of a user's type that no column has"));
    }

    public KeyOrder order() {
      if (descending) {
        return nullsFirst ? KeyOrder.DESC_NULLS_FIRST : KeyOrder.DESC_NULLS_LAST;
      }
      return nullsFirst ? KeyOrder.ASC_NULLS_FIRST : KeyOrder.ASC_NULLS_LAST;
    }
  }

  public boolean primary() {
    return number == PRIMARY;
  }

  /// Returns whether it has an entry for each term of a row, where an ordered index has one for the
  /// row. Their keys are `term | primary key`, in which `partFrom` and `partCount` count.
  public boolean inverted() {
    return parts.getFirst().terms() != null;
  }

  /// Returns the options of a vector index, whose one term for a row is a list; null for others.
  public @Nullable VectorIndexOptions vector() {
    return parts.getFirst().vector();
  }

  /// Returns the same index under another number, where it has no entries yet.
  public IndexDescriptor renumbered(int newNumber) {
    return new IndexDescriptor(
        id,
        newNumber,
        name,
        unique,
        constraint,
        nullsNotDistinct,
        parts,
        include,
        predicate,
        partFrom,
        partCount,
        state,
        comment,
        0,
        deferrable,
        initiallyDeferred,
        declared,
        local);
  }

  /// Returns how many columns of the shard key follow its parts in a key, even those that are among
  /// the parts: the token is computed from adjacent, ascending columns.
  public int repeatedColumns() {
    return local && partFrom == parts.size() ? partCount : 0;
  }

  /// Returns whether it is there for an exclusion constraint.
  public boolean excludes() {
    return parts.getFirst().exclusion() != null;
  }

  /// Returns its parts in the order in which they were written.
  public List<Part> written() {
    return parts.stream()
        .sorted(
            Comparator.comparingInt(part ->
                part.exclusion() == null
                    ? declared.indexOf(part.column())
                    : part.exclusion().place()))
        .toList();
  }

  /// Returns {@link #columns} in the order in which they were written.
  public List<Integer> writtenColumns() {
    return written().stream().map(Part::column).toList();
  }

  /// Returns whether the same values are equal in its keys as in the table's columns.
  public boolean equatesLikeColumns(TableDescriptor table) {
    return parts.stream().allMatch(part -> part.typeIn(table).equatesLike(part.declaredIn(table)));
  }

  public boolean isPublic() {
    return state == State.PUBLIC;
  }

  /// Returns the columns of its key; 0 for expressions.
  public List<Integer> columns() {
    return parts.stream().map(Part::column).toList();
  }

  /// Returns its expressions and its predicate, as SQL.
  public List<String> texts() {
    return Stream.concat(parts.stream().map(Part::expression), Stream.ofNullable(predicate))
        .filter(Objects::nonNull)
        .toList();
  }

  /// Returns it with the types of its expressions found anew.
  ///
  /// @param typeOf the OID of the type of an expression, which is given as SQL
  public IndexDescriptor withPartTypes(ToIntFunction<String> typeOf) {
    return withExpressions(
        (part, text) -> part.withExpression(text, typeOf.applyAsInt(text)), predicate);
  }

  /// Returns it with other texts for its expressions and its predicate.
  public IndexDescriptor respelled(UnaryOperator<String> respelled) {
    return withExpressions(
        (part, text) -> part.withExpression(respelled.apply(text), part.type()),
        predicate == null ? null : respelled.apply(predicate));
  }

  /// @param change gets each part that is an expression, with its text
  private IndexDescriptor withExpressions(
      BiFunction<Part, String, Part> change, @Nullable String newPredicate) {
    List<Part> others =
        parts.stream()
            .map(part -> {
              String text = part.expression();
              return text == null ? part : change.apply(part, text);
            })
            .toList();
    return with(name, others, newPredicate, comment, storage);
  }

  public IndexDescriptor withParts(List<Part> newParts) {
    return with(name, newParts, predicate, comment, storage);
  }

  public IndexDescriptor named(String newName) {
    return with(newName, parts, predicate, comment, storage);
  }

  public IndexDescriptor commented(@Nullable String text) {
    return with(name, parts, predicate, text, storage);
  }

  /// Returns the same index with its entries under another number; 0 for that of its table.
  public IndexDescriptor storedUnder(int newStorage) {
    return with(name, parts, predicate, comment, newStorage);
  }

  private IndexDescriptor with(
      String newName,
      List<Part> newParts,
      @Nullable String newPredicate,
      @Nullable String newComment,
      int newStorage) {
    return new IndexDescriptor(
        id,
        number,
        newName,
        unique,
        constraint,
        nullsNotDistinct,
        newParts,
        include,
        newPredicate,
        partFrom,
        partCount,
        state,
        newComment,
        newStorage,
        deferrable,
        initiallyDeferred,
        declared,
        local);
  }

  /// Returns the same index as a constraint's.
  public IndexDescriptor asConstraint(boolean mayWait, boolean waits) {
    return new IndexDescriptor(
        id,
        number,
        name,
        unique,
        true,
        nullsNotDistinct,
        parts,
        include,
        predicate,
        partFrom,
        partCount,
        state,
        comment,
        storage,
        mayWait,
        waits,
        declared,
        local);
  }

  /// Returns whether no two rows have the same key at any time.
  public boolean alwaysUnique() {
    return unique && !deferrable;
  }

  /// Returns an index like it for another table, without entries.
  ///
  /// @param columns maps column ids to that table's
  public IndexDescriptor copy(int newId, int newNumber, IntUnaryOperator columns) {
    return new IndexDescriptor(
        newId,
        newNumber,
        name,
        unique,
        constraint,
        nullsNotDistinct,
        Lists.map(parts, part -> part.onColumns(columns)),
        Lists.map(include, columns::applyAsInt),
        predicate,
        partFrom,
        partCount,
        State.PUBLIC,
        null,
        0,
        deferrable,
        initiallyDeferred,
        Lists.map(declared, columns::applyAsInt),
        local);
  }

  public IndexDescriptor inState(State newState) {
    return new IndexDescriptor(
        id,
        number,
        name,
        unique,
        constraint,
        nullsNotDistinct,
        parts,
        include,
        predicate,
        partFrom,
        partCount,
        newState,
        comment,
        storage,
        deferrable,
        initiallyDeferred,
        declared,
        local);
  }
}
