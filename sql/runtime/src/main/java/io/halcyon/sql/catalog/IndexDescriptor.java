package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonIgnore;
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
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An index of a table. The table's rows form the primary index.
///
/// @param id its OID
/// @param number its number in the keys of its entries; {@link #PRIMARY} for the primary index
/// @param constraint whether it backs a constraint of the same name
/// @param parts the key parts, which precede the columns of the primary key
/// @param include the ids of further columns that entries store
/// @param predicate the predicate of a partial index, as SQL; otherwise null
/// @param partFrom the first of the parts that determine an entry's shard
/// @param partCount the number of consecutive parts that determine the shard. If they are the
///   table's shard key, entries are colocated with their rows (the index is *local*); otherwise it
///   is *global*
/// @param storage the storage id of its entries; 0 for that of its table
/// @param deferrable whether a transaction may violate its constraint temporarily
/// @param declared the columns of a primary key in declaration order, if `DISTRIBUTE BY` has
///   reordered its parts; otherwise empty
/// @param local whether it was created `WITH (local)`, and so is local whatever its parts are
/// @param settings those that its expressions depend on; null if it has no expression, or is older
///   than cluster version 22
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
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean local,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<RecordedSetting> settings)
    implements Deferrable {
  public static final int PRIMARY = 1;

  public IndexDescriptor {
    parts = List.copyOf(parts);
    include = List.copyOf(include);
    declared = List.copyOf(Objects.requireNonNullElse(declared, List.of()));
    settings = settings == null ? null : List.copyOf(settings);
  }

  /// Creates an index whose entries use the table's storage id.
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
        false,
        null);
  }

  /// The state of the index during an online schema change.
  public enum State {
    /// Entries are deleted with their rows, but never inserted.
    DELETE_ONLY,
    /// Entries are maintained but not read, because older rows may lack theirs.
    WRITE_ONLY,
    /// The index is complete and readable.
    PUBLIC
  }

  /// A part of the key.
  ///
  /// @param column the column id; 0 for an expression
  /// @param expression the expression as SQL; null for a column
  /// @param type the OID of an expression's type; 0 for a column
  /// @param terms how an inverted index extracts terms from values; null in an ordered index
  /// @param exclusion null unless the index backs an exclusion constraint
  /// @param vector null unless this is the single part of a vector index, which is inverted
  /// @param collation null for the column's collation, or for code point order in an expression
  /// @param ownType the resolved type of an expression if it is not built in; set by the catalog
  /// @param declared null if the stored structure implies the access method and operator class
  public record Part(
      int column,
      @Nullable String expression,
      int type,
      boolean descending,
      boolean nullsFirst,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable OperatorClass terms,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Exclusion exclusion,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable VectorIndexOptions vector,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Collation collation,
      @JsonIgnore @Nullable SqlType ownType,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable DeclaredClass declared) {
    /// A part whose type is built in, or not resolved yet.
    public Part(
        int column,
        @Nullable String expression,
        int type,
        boolean descending,
        boolean nullsFirst,
        @Nullable OperatorClass terms,
        @Nullable Exclusion exclusion,
        @Nullable VectorIndexOptions vector,
        @Nullable Collation collation) {
      this(
          column,
          expression,
          type,
          descending,
          nullsFirst,
          terms,
          exclusion,
          vector,
          collation,
          null,
          null);
    }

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
          collation,
          ownType,
          declared);
    }

    Part withExpression(String text, int newType) {
      return new Part(
          0,
          text,
          newType,
          descending,
          nullsFirst,
          terms,
          exclusion,
          vector,
          collation,
          newType == type ? ownType : null,
          declared);
    }

    /// Returns this part, which is an expression, with the type of its values.
    public Part typed(SqlType as) {
      return new Part(
          column,
          expression,
          as.oid(),
          descending,
          nullsFirst,
          terms,
          exclusion,
          vector,
          collation,
          as.details() == null ? null : as.declaredAs(null),
          declared);
    }

    /// Returns this part with its user-defined type resolved, if `types` knows it.
    Part resolved(IntFunction<@Nullable SqlType> types) {
      SqlType known = type < CatalogSnapshot.FIRST_USER_ID ? null : types.apply(type);
      return known == null ? this : typed(known);
    }

    /// Returns this part for an inverted index.
    public Part inverted(OperatorClass by) {
      return new Part(
          column,
          expression,
          type,
          descending,
          nullsFirst,
          by,
          null,
          null,
          collation,
          ownType,
          declared);
    }

    /// Returns this part for a vector index.
    public Part clustered(OperatorClass by, VectorIndexOptions options) {
      return new Part(
          column, expression, type, descending, nullsFirst, by, null, options, collation);
    }

    /// Returns this part for an exclusion constraint.
    public Part excluding(Exclusion by) {
      return new Part(
          column,
          expression,
          type,
          descending,
          nullsFirst,
          null,
          by,
          null,
          collation,
          ownType,
          declared);
    }

    /// Returns the operator of a part of an exclusion constraint.
    public Exclusion.Operator operator() {
      return Objects.requireNonNull(exclusion).operator();
    }

    public Part collated(@Nullable Collation by) {
      return new Part(
          column,
          expression,
          type,
          descending,
          nullsFirst,
          terms,
          exclusion,
          vector,
          by,
          ownType,
          declared);
    }

    public Part declaredAs(@Nullable DeclaredClass as) {
      return new Part(
          column,
          expression,
          type,
          descending,
          nullsFirst,
          terms,
          exclusion,
          vector,
          collation,
          ownType,
          as);
    }

    /// Returns the type of its values, with the collation of its keys.
    public SqlType typeIn(TableDescriptor table) {
      return collation == null ? declaredIn(table) : declaredIn(table).collated(collation);
    }

    private SqlType declaredIn(TableDescriptor table) {
      if (column != 0) {
        return table.columnById(column).sqlType();
      }
      if (ownType != null) {
        return ownType;
      }
      // The parts of a partition key are not resolved.
      return Stream.concat(
              Stream.ofNullable(Types.find(type)),
              table.columns().stream().map(ColumnDescriptor::sqlType))
          .filter(each -> each.oid() == type)
          .findFirst()
          .orElseThrow(
              () -> SqlError.unsupported("a key of a user-defined type that no column has"));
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

  /// Returns whether the index has an entry for each term of a row, rather than one entry for the
  /// row. The keys are `term | primary key`, and `partFrom` and `partCount` refer to that layout.
  public boolean inverted() {
    return parts.getFirst().terms() != null;
  }

  /// Returns the options of a vector index, in which a row's only term is its list; null for other
  /// indexes.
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
        local,
        settings);
  }

  /// Returns how many columns of the shard key follow its parts in a key, even those that are among
  /// the parts: the token is computed from adjacent, ascending columns.
  public int repeatedColumns() {
    return local && partFrom == parts.size() ? partCount : 0;
  }

  /// Returns whether the index backs an exclusion constraint.
  public boolean excludes() {
    return parts.getFirst().exclusion() != null;
  }

  /// Returns the parts in declaration order.
  public List<Part> written() {
    return parts.stream()
        .sorted(
            Comparator.comparingInt(part ->
                part.exclusion() == null
                    ? part.declared() == null
                        ? declared.indexOf(part.column())
                        : part.declared().place()
                    : part.exclusion().place()))
        .toList();
  }

  /// Returns {@link #columns} in declaration order.
  public List<Integer> writtenColumns() {
    return written().stream().map(Part::column).toList();
  }

  /// Returns whether the index keys and the table's columns agree on which values are equal.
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

  /// Returns a copy with the types of its expressions recomputed.
  ///
  /// @param typeOf maps the SQL of an expression to its type
  public IndexDescriptor withPartTypes(Function<String, SqlType> typeOf) {
    return withExpressions((part, text) -> part.typed(typeOf.apply(text)), predicate);
  }

  /// Returns a copy with the SQL of its expressions and its predicate rewritten.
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

  IndexDescriptor withParts(List<Part> newParts, @Nullable String newPredicate) {
    return with(name, newParts, newPredicate, comment, storage);
  }

  public IndexDescriptor named(String newName) {
    return with(newName, parts, predicate, comment, storage);
  }

  public IndexDescriptor commented(@Nullable String text) {
    return with(name, parts, predicate, text, storage);
  }

  /// Returns a copy with another storage id; 0 for that of its table.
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
        local,
        settings);
  }

  /// Returns a copy that backs a constraint.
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
        local,
        settings);
  }

  /// Returns whether keys are unique at all times, even within a transaction.
  public boolean alwaysUnique() {
    return unique && !deferrable;
  }

  /// Returns an equivalent, empty index for another table.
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
        local,
        settings);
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
        local,
        settings);
  }
}
