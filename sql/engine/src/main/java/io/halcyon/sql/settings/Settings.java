package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.SetRole;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.TenantLimits;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Savepoints;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.Collation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings of one session, as `SET` changes and `SHOW` reports them. Owned by the session's
/// thread.
public final class Settings {
  static final String MAX_CONNECTIONS = "max_connections";
  static final String IS_SUPERUSER = "is_superuser";
  private static final int FOUND_MAX = 64;

  private final String user;
  // Overrides the session's security context while a function runs as another user.
  private @Nullable RoleFrame frame;
  private Predicate<SecurityContext> superuser = _ -> false;
  private final Map<String, String> initial = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  // The current values. Transactions copy this map, so it contains an ignored setting only once
  // that has been set.
  private SortedMap<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  // Null between transactions.
  private @Nullable TransactionMode mode;
  // The mode of the last transaction that has ended in the current request, if any.
  private @Nullable TransactionMode endedMode;
  private Consumer<TransactionMode> changeMode = _ -> {};
  // The values to restore on rollback. Null until the transaction changes a setting, which few do.
  private @Nullable SortedMap<String, String> beforeTransaction;
  private @Nullable ParsedSettings parsed;
  private final Map<String, String> beforeLocal = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  // A copy of the values, which savepoints share until a value changes.
  private @Nullable Map<String, String> saved;
  private final Savepoints<Savepoint> savepoints = new Savepoints<>();

  private final ReportedSettings reported = new ReportedSettings();
  // The values that have been asked for since the last change. Each statement asks for several.
  // Concurrent, so that threads which work for a waiting statement may still read settings.
  private final Map<String, String> found = new ConcurrentHashMap<>();
  // Whether a value may differ from its initial one.
  private boolean modified;
  private final SettingMemory memory = new SettingMemory(this::bytes);

  private Supplier<TenantLimits> limits = () -> TenantLimits.NONE;
  private SystemSettings system = SystemSettings.NONE;
  private SystemSettings.Values applied = SystemSettings.Values.NONE;
  // The settings that override ALTER SYSTEM: connection parameters, and those assigned by SET
  // since.
  private final Set<String> connectionSettings;
  private Map<String, String> connectionSources = Map.of();
  private Set<String> assigned = Set.of();
  private Set<String> assignedBeforeTransaction = Set.of();

  private record Savepoint(
      Map<String, String> values,
      Map<String, String> beforeLocal,
      TransactionMode mode,
      Set<String> assigned) {}

  public Settings(String user, Map<String, String> requested) {
    this.user = user;
    initial.putAll(SettingValues.defaults());
    initial.put("session_authorization", user);
    values.putAll(initial);
    requested.forEach((name, value) -> {
      if (name.equalsIgnoreCase(SetRole.AUTHORIZATION) && !value.equals(user)) {
        throw SqlError.unsupported("session_authorization as a connection parameter");
      }
      set(name, StoredSettings.usable(name, value));
      initial.put(name, get(name));
    });
    connectionSettings = assigned;
    assigned = Set.of();
  }

  /// Follows `ALTER SYSTEM` from now on. Called before the first statement.
  public void follow(SystemSettings shared) {
    system = shared;
    refresh();
  }

  /// Sets the `pg_settings.source` of the settings that were given to the constructor. Called
  /// before the first statement.
  public void sources(Map<String, String> byName) {
    connectionSources = byName;
  }

  /// Derives `is_superuser` from a test of the session's role. Called before the first statement.
  public void superuserIf(Predicate<SecurityContext> test) {
    superuser = test;
  }

  /// Shows the tenant's limits under their names. Called before the first statement.
  public void limits(Supplier<TenantLimits> current) {
    limits = current;
  }

  public SystemSettings system() {
    return system;
  }

  /// Applies changes made by `ALTER SYSTEM`, unless a transaction is in progress. Called at the
  /// start of each request.
  public void refresh() {
    endedMode = null;
    SystemSettings.Values now = system.current();
    if (mode != null || now.equals(applied)) {
      return;
    }
    Stream.concat(applied.altered().keySet().stream(), now.altered().keySet().stream())
        .filter(
            name -> SystemSettingRules.isSessionDefault(name) && !connectionSettings.contains(name))
        .forEach(name -> {
          initial.put(name, valueIn(now.altered(), name));
          if (!assigned.contains(name)) {
            mutableValues().put(name, valueIn(initial, name));
          }
        });
    applied = now;
    found.clear();
  }

  private void markAssigned(String name, boolean is) {
    String plain = name.toLowerCase(Locale.ROOT);
    if (assigned.contains(plain) != is && SystemSettingRules.isSessionDefault(plain)) {
      Set<String> changed = new HashSet<>(assigned);
      var _ = is ? changed.add(plain) : changed.remove(plain);
      assigned = Set.copyOf(changed);
    }
  }

  /// Returns `pg_settings.source`, or null if the caller can derive it from the values.
  private @Nullable String source(String name) {
    if (assigned.contains(name)) {
      return "session";
    }
    if (!beforeLocal.containsKey(name)) {
      if (connectionSettings.contains(name)) {
        return connectionSources.getOrDefault(name, "client");
      }
      if (applied.altered().containsKey(name)) {
        return "configuration file";
      }
    }
    return applied.ofRouter().containsKey(name) ? "default" : null;
  }

  /// Defines `max_connections`, the router's limit for the session's protocol. Called before the
  /// first statement.
  public void connectionsMax(int count) {
    define(MAX_CONNECTIONS, Integer.toString(count));
  }

  private void define(String name, String value) {
    initial.put(name, value);
    values.put(name, value);
    found.clear();
  }

  /// Sets `lc_collate` and `lc_ctype` to the database's locale, if that is a libc locale. Called
  /// before the first statement.
  public void locale(@Nullable Collation collation) {
    if (collation != null && collation.provider() == Collation.Provider.LIBC) {
      define("lc_collate", collation.localeName());
      define("lc_ctype", collation.localeName());
    }
  }

  /// Returns the value in a map, or else the default, which is empty for a custom setting.
  private static String valueIn(Map<String, String> settings, String name) {
    String value = settings.get(name);
    return value != null ? value : Objects.requireNonNullElse(SettingValues.defaultOf(name), "");
  }

  /// Returns a setting's value.
  ///
  /// @throws SqlError if no setting has that name
  public String get(String name) {
    String value = find(name);
    if (value == null) {
      throw unknown(name);
    }
    return value;
  }

  /// Returns the encoding of the text that the client sends and receives.
  public Encoding clientEncoding() {
    return parsed().clientEncoding();
  }

  /// Returns a setting's name in its canonical capitalization.
  public String canonical(String name) {
    return values.keySet().stream().filter(name::equalsIgnoreCase).findAny().orElse(name);
  }

  public @Nullable String find(String name) {
    String known = found.get(name);
    if (known != null) {
      return known;
    }

    if (name.equalsIgnoreCase(IS_SUPERUSER)) {
      // As in PostgreSQL, a SECURITY DEFINER function sees the status of its caller's session.
      return superuser.test(ofSession()) ? "on" : "off";
    }
    Limit limit = Limit.named(name);
    if (limit != null) {
      return LimitSettings.shown(limit, limits.get(), values.get(name));
    }
    if (SystemSettingRules.isOfRouter(name) && !applied.ofRouter().isEmpty()) {
      return applied.ofRouter().get(name.toLowerCase(Locale.ROOT));
    }
    boolean ofMode = TransactionModes.isProperty(name);
    String own = ofMode ? TransactionModes.property(mode(), name) : values.get(name);
    String value = own == null ? SettingValues.defaultOf(name) : own;
    if (value != null && !ofMode && found.size() < FOUND_MAX) {
      found.put(name, value);
    }
    return value;
  }

  /// Returns the mode of the current transaction, or else the default for the next one.
  public TransactionMode mode() {
    return mode == null ? TransactionModes.ofSettings(this) : mode;
  }

  /// Returns the isolation level of the current transaction, or else of the last one in this
  /// request. An error that has ended its transaction belongs to that level.
  public TransactionMode.Isolation lastIsolation() {
    return (mode == null && endedMode != null ? endedMode : mode()).isolation();
  }

  /// Changes the mode of the current transaction.
  ///
  /// @throws SqlError if the mode can no longer be changed
  public void mode(TransactionMode wanted) {
    changeMode.accept(wanted);
    mode = wanted;
  }

  /// Returns the parsed form of the settings that every statement needs.
  public ParsedSettings parsed() {
    if (parsed == null) {
      parsed = ParsedSettings.of(this, securityContext());
    }
    return parsed;
  }

  /// Sends rows with the settings under which they were computed. The commit may have undone those.
  public void sendWith(ParsedSettings earlier, Runnable send) {
    ParsedSettings now = parsed;
    parsed = earlier;
    try {
      send.run();
    } finally {
      parsed = now;
    }
  }

  private SecurityContext securityContext() {
    return frame == null ? ofSession() : frame.context;
  }

  /// Returns the identities that apply outside of functions.
  private SecurityContext ofSession() {
    return ParsedSettings.identities(user, get(SetRole.AUTHORIZATION), get(SetRole.SETTING));
  }

  /// Returns the innermost running call of {@link #runAs}, if any.
  public @Nullable RoleFrame frame() {
    return frame;
  }

  /// Returns the role of the innermost code that has been running since {@link #frame} was
  /// `earlier`.
  public String userSince(@Nullable RoleFrame earlier) {
    RoleFrame common = RoleFrame.common(earlier, frame);
    return (common == null ? ofSession() : common.context).user();
  }

  /// Runs `work` in the given security context, regardless of the session's role.
  public <R extends @Nullable Object> R runAs(SecurityContext securityContext, Supplier<R> work) {
    RoleFrame outer = frame;
    frame =
        new RoleFrame(
            new SecurityContext(
                securityContext.user(), get(SetRole.AUTHORIZATION), securityContext.reason(), user),
            outer);
    parsed = null;
    try {
      return work.get();
    } finally {
      frame = outer;
      parsed = null;
    }
  }

  /// Returns the values for modification, after saving them for rollback and invalidating derived
  /// state.
  private Map<String, String> mutableValues() {
    if (mode != null && beforeTransaction == null) {
      beforeTransaction = new TreeMap<>(values);
    }
    onChange();
    saved = null;
    modified = true;
    return values;
  }

  private void onChange() {
    parsed = null;
    found.clear();
    reported.invalidate();
  }

  private void put(String name, String value) {
    if (TransactionModes.isProperty(name)) {
      if (mode != null) {
        mode(TransactionModes.withProperty(mode, name, value));
      }
      return;
    }
    if (frame != null && SetRole.isIdentity(name)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "cannot set parameter \"%s\" within security-definer function"
              .formatted(canonical(name)));
    }
    SettingBounds.require(values, name, value);
    memory.grow(SettingMemory.entryBytes(2) + SettingMemory.of(name) + SettingMemory.of(value));
    beforeLocal.remove(name);
    mutableValues().put(name, value);
  }

  /// Returns all settings with their metadata.
  public List<SessionSettings.Setting> list() {
    List<SessionSettings.Setting> list = new ArrayList<>();
    all()
        .forEach((name, value) -> {
          boolean fixed = SettingValues.isFixed(name);
          String reset =
              fixed ? value : applied.ofRouter().getOrDefault(name, valueIn(initial, name));
          list.add(
              new SessionSettings.Setting(
                  name, value, reset, fixed, source(name.toLowerCase(Locale.ROOT))));
        });
    return list;
  }

  /// Returns all settings.
  public Map<String, String> all() {
    Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    SettingDefinition.all().forEach(each -> all.put(each.name(), ""));
    all.remove(MAX_CONNECTIONS);
    all.putAll(values);
    all.replaceAll((name, _) -> get(name));
    return all;
  }

  static SqlError unknown(String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT, "unrecognized configuration parameter \"%s\"".formatted(name));
  }

  /// Sets a setting for the session.
  public void set(String name, String text) {
    assign(name, text);
    markAssigned(name, true);
  }

  private void assign(String name, String text) {
    if (find(name) == null) {
      if (name.contains(".") && !SettingValues.isReservedAndUnknown(name)) {
        put(name, text);
        return;
      }
      throw unknown(name);
    }
    SettingValues.requireChangeable(name);
    put(name, SettingValues.checked(name.toLowerCase(Locale.ROOT), text, get(name)));
  }

  /// Sets a setting until the transaction ends.
  public void setLocal(String name, String text) {
    String before = beforeLocal.getOrDefault(name, valueIn(values, name));
    assign(name, text);
    beforeLocal.put(name, before);
  }

  /// Runs `work` with a function's own settings. A `SET` without `LOCAL` inside it persists.
  public <R extends @Nullable Object> R runWithSettings(Map<String, String> own, Supplier<R> work) {
    Map<String, String> outer = new HashMap<>();
    Map<String, String> outerLocal = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    outerLocal.putAll(beforeLocal);
    try {
      own.forEach((name, value) -> {
        outer.put(name, valueIn(values, name));
        setLocal(name, StoredSettings.usable(name, value));
      });
      return work.get();
    } finally {
      outer.forEach((name, value) -> {
        if (beforeLocal.containsKey(name)) {
          mutableValues().put(name, value);
          beforeLocal.compute(name, (_, _) -> outerLocal.get(name));
        }
      });
    }
  }

  /// Runs another role's code and then restores all settings, so that it cannot affect the
  /// session's later work, for example through the search path.
  public <R> R runAndRestore(Supplier<R> work) {
    Map<String, String> outer = Map.copyOf(values);
    Map<String, String> outerLocal = Map.copyOf(beforeLocal);
    Set<String> outerAssigned = assigned;
    try {
      return work.get();
    } finally {
      restore(outer, outerLocal);
      assigned = outerAssigned;
    }
  }

  private void restore(Map<String, String> earlier, Map<String, String> earlierLocal) {
    mutableValues().replaceAll((setting, _) -> valueIn(earlier, setting));
    beforeLocal.clear();
    beforeLocal.putAll(earlierLocal);
  }

  /// Resets a setting to the session's initial value.
  public void reset(String name) {
    SettingValues.requireChangeable(name);
    put(name, initial(name));
    markAssigned(name, false);
  }

  /// Returns a setting's initial value in this session.
  public String initial(String name) {
    if (!name.contains(".") && find(name) == null) {
      throw unknown(name);
    }
    return valueIn(initial, name);
  }

  /// Executes `RESET ALL`. It keeps the role, as in PostgreSQL, and what the user may not set.
  public void resetAll() {
    boolean all = superuser.test(securityContext());
    Predicate<String> kept =
        name -> SetRole.isIdentity(name) || (!all && AuditSettings.isName(name));
    assigned = Set.copyOf(assigned.stream().filter(kept).toList());
    beforeLocal.keySet().removeIf(kept.negate());
    mutableValues().replaceAll((name, now) -> kept.test(name) ? now : valueIn(initial, name));
  }

  /// Restores all initial values, including the role, and undefines the custom settings that were
  /// set since. No transaction may be in progress.
  public void restoreInitial() {
    if (modified) {
      mutableValues().clear();
      values.putAll(initial);
      beforeLocal.clear();
      assigned = Set.of();
      memory.shrink();
      modified = false;
    }
  }

  /// Called when a transaction begins.
  ///
  /// @param change called before the transaction's mode changes; may reject the change by throwing
  ///   an {@link SqlError}
  public void begin(TransactionMode first, Consumer<TransactionMode> change) {
    mode = first;
    assignedBeforeTransaction = assigned;
    changeMode = change;
    beforeTransaction = null;
    beforeLocal.clear();
  }

  public int savepointCount() {
    return savepoints.count();
  }

  /// Reserves memory for a savepoint.
  ///
  /// @throws SqlError 54000 if there are too many savepoints; 53200 if memory is exhausted
  public void reserveSavepoint() {
    SettingBounds.requireSavepoint(savepoints.count());
    int copied = beforeLocal.size() + (saved == null ? values.size() : 0);
    memory.grow(SettingBounds.SAVEPOINT_BYTES + SettingMemory.entryBytes(copied));
  }

  public SettingMemory memory() {
    return memory;
  }

  private long bytes() {
    Stream<Map<String, String>> now =
        Stream.of(
            initial,
            values,
            beforeLocal,
            beforeTransaction == null ? values : beforeTransaction,
            saved == null ? values : saved);
    Stream<Map<String, String>> kept =
        savepoints.states().flatMap(each -> Stream.of(each.values(), each.beforeLocal()));
    return SettingMemory.of(Stream.concat(now, kept))
        + (long) SettingBounds.SAVEPOINT_BYTES * savepoints.count();
  }

  public void savepoint(String name) {
    saved = saved == null ? Map.copyOf(values) : saved;
    savepoints.add(name, new Savepoint(saved, Map.copyOf(beforeLocal), mode(), assigned));
  }

  /// Undoes the changes since a savepoint, which must exist.
  public void rollbackTo(String name) {
    Savepoint then = savepoints.backTo(name);
    restore(then.values(), then.beforeLocal());
    mode = then.mode();
    assigned = then.assigned();
  }

  /// Releases a savepoint, which must exist, and all later ones. A `READ ONLY` set since then is
  /// reverted.
  public void release(String name) {
    mode = savepoints.backTo(name).mode();
    savepoints.release(name);
  }

  /// Like a rollback, but also undefines the custom settings that the transaction has defined, so
  /// that its replay finds what it found.
  public void restart() {
    if (beforeTransaction != null) {
      values.keySet().retainAll(beforeTransaction.keySet());
    }
    end(false);
  }

  /// Called when a transaction commits or rolls back.
  public void end(boolean committed) {
    if (!committed && beforeTransaction != null) {
      // As in PostgreSQL, a custom setting stays defined once it has been set.
      for (String name : values.keySet()) {
        beforeTransaction.computeIfAbsent(name, added -> valueIn(initial, added));
      }
      values = beforeTransaction;
      assigned = assignedBeforeTransaction;
      onChange();
    } else if (!beforeLocal.isEmpty()) {
      mutableValues().putAll(beforeLocal);
    }
    endedMode = mode;
    mode = null;
    savepoints.clear();
    saved = null;
    beforeTransaction = null;
    beforeLocal.clear();
    memory.shrink();
  }

  /// Sends the client each reported setting whose value differs from the last one sent, for any
  /// reason. Must be called before the client is notified that the session is ready for the next
  /// query.
  public void reportChanges(Client client) {
    reported.sendChanges(client, this::get);
  }

  /// Sends a warning, subject to `client_min_messages`.
  public void warn(Client client, String sqlState, String message) {
    notice(client, "WARNING", new SqlError(sqlState, message));
  }

  /// Sends a non-error message, subject to `client_min_messages`.
  public void notice(Client client, String severity, SqlError notice) {
    if (SettingValues.messageLevel(get("client_min_messages")).admits(severity)) {
      client.notice(severity, notice);
    }
  }
}
