package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.settings.ParsedSettings;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.ReusableBinding;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The bindings of the static statements that a session's routines have run, with their variables
/// as parameters. The least recently used are evicted. Owned by the session's thread.
public final class RoutineStatementCache {
  private static final int STATEMENTS_MAX = 256;

  /// @param rowsMax the limit of a query that has none; 0 for all rows
  /// @param variant tells the bindings of one statement apart
  /// @param collation that of a declared parameter
  /// @param path with `identities`, keeps the callers of a function from evicting each other's
  ///   bindings of it
  private record Key(
      Statement statement,
      int rowsMax,
      int variant,
      @Nullable Collation collation,
      List<String> path,
      SecurityContext identities) {
    static Key of(
        RoutineHost session,
        Statement statement,
        int rowsMax,
        int variant,
        @Nullable Collation collation) {
      ParsedSettings settings = session.settings().parsed();
      return new Key(
          statement,
          rowsMax,
          variant,
          collation,
          settings.searchPath(),
          settings.securityContext());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same text may be in bodies of different functions
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key
          && key.statement == statement
          && key.rowsMax == rowsMax
          && key.variant == variant
          && Objects.equals(key.collation, collation)
          && key.path.equals(path)
          && key.identities.equals(identities);
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(statement)
          + rowsMax
          + 31 * variant
          + identities.user().hashCode();
    }
  }

  /// A statement that is ready to run.
  ///
  /// @param variables those whose values are the parameters
  record Bound(
      Prepared prepared,
      @Nullable Object[] parameters,
      List<Variables.Single> variables,
      SessionContext context) {}

  private final class Entry {
    final VariableReferences references;
    final long ownBytes;
    // Null if the statement must be bound with constants.
    @Nullable ReusableBinding binding;
    long planBytes;
    long reservedBytes;
    boolean cached = true;

    Entry(Statement statement, List<SqlType> declared, Variables variables) {
      String text = Printer.print(statement);
      this.references = new VariableReferences(variables);
      this.ownBytes = PreparedMemory.estimate(text);
      this.binding = new ReusableBinding(statement, text, declared, this::reserve);
    }

    boolean reserve(long forPlans) {
      long wanted = ownBytes + references.bytes() + forPlans;
      if (!cached || !reservation.tryResize(reservation.bytes() + wanted - reservedBytes, 0)) {
        return false;
      }
      planBytes = forPlans;
      reservedBytes = wanted;
      return true;
    }

    void evict() {
      cached = false;
      reservation.shrink(reservedBytes);
    }
  }

  private final MemoryReservation reservation;
  private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  public RoutineStatementCache(MemoryPool pool) {
    this.reservation = pool.newReservation();
  }

  /// Binds a statement with the variables that it names as parameters. Returns null if they must be
  /// constants.
  ///
  /// @param rowsMax the limit of a query that has none; 0 for all rows
  @Nullable Bound bind(RoutineHost session, Statement statement, int rowsMax, Variables variables) {
    for (int variant = 0; ; variant++) {
      Key key = Key.of(session, statement, rowsMax, variant, null);
      Entry entry = entries.get(key);
      if (entry == null || entry.references.isIncomplete()) {
        entry = add(key, List.of(), variables);
      }
      Variables.Single[] known = entry.references.parametersIn(variables);
      if (known != null) {
        return bind(session, key, entry, variables, known);
      }
    }
  }

  private @Nullable Bound bind(
      RoutineHost session, Key key, Entry entry, Variables variables, Variables.Single[] known) {
    ReusableBinding binding = entry.binding;
    if (binding == null) {
      return null;
    }
    VariableReferences references = entry.references;
    VariableReferences.Resolver resolver = references.resolverIn(variables);
    SessionContext context = session.context(resolver);
    long before = references.bytes();
    Prepared prepared = binding.in(session.engine(), context);
    boolean grown = references.bytes() != before;
    if (grown && entry.cached && !entry.reserve(entry.planBytes)) {
      remove(key);
    }
    Variables.Single[] named = grown ? references.parametersIn(variables) : known;
    // A parameter of the text itself is no argument, which binding with constants reports.
    if (named == null || references.needsConstants() || !prepared.parameters().isEmpty()) {
      entry.binding = null;
      return null;
    }
    resolver.limitTo(named.length);
    @Nullable Object[] values = new Object[named.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = Variables.valueOf(named[i]);
    }
    return new Bound(prepared, values, Arrays.asList(named), context);
  }

  /// Binds a query that names no variable and has one parameter. Its OID and its collation must
  /// determine its type.
  Bound bind(RoutineHost session, Statement query, TypedValue parameter, Variables variables) {
    Key key =
        Key.of(session, query, 0, parameter.type().declaredOid(), parameter.type().collation());
    Entry entry = entries.get(key);
    entry = entry == null ? add(key, List.of(parameter.type()), variables) : entry;
    SessionContext context = session.context();
    return new Bound(
        Objects.requireNonNull(entry.binding).in(session.engine(), context),
        new @Nullable Object[] {parameter.value()},
        List.of(),
        context);
  }

  /// If there is no memory to cache the new entry, it serves only one execution.
  private Entry add(Key key, List<SqlType> declared, Variables variables) {
    remove(key);
    Entry entry = new Entry(limited(key.statement, key.rowsMax), declared, variables);
    while (!entries.isEmpty() && (entries.size() >= STATEMENTS_MAX || !entry.reserve(0))) {
      entries.pollFirstEntry().getValue().evict();
    }
    entry.cached = entry.reserve(0);
    if (entry.cached) {
      entries.put(key, entry);
    }
    return entry;
  }

  private void remove(Key key) {
    Entry entry = entries.remove(key);
    if (entry != null) {
      entry.evict();
    }
  }

  /// @param rowsMax the limit of a query that has none; 0 for all rows
  static Statement limited(Statement statement, int rowsMax) {
    return rowsMax > 0 && statement instanceof Query query
        ? query.limitedByDefault(rowsMax)
        : statement;
  }

  /// Evicts all statements.
  public void clear() {
    entries.values().forEach(Entry::evict);
    entries.clear();
  }
}
