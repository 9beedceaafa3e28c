package io.halcyon.client;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Maps rows to one record class, by the rules of [SqlRow#as]. Thread-safe.
final class RecordMapper<T> {
  private static final ClassValue<RecordMapper<?>> KNOWN =
      new ClassValue<>() {
        @Override
        protected RecordMapper<?> computeValue(Class<?> type) {
          return new RecordMapper<>(type);
        }
      };

  private interface Reader {
    @Nullable Object read(SqlRow row, int column);
  }

  /// @param indexes the column of each component
  private record Binding(List<SqlColumn> columns, List<Integer> indexes) {}

  private final Class<T> type;
  private final List<RecordComponent> components;
  private final List<Reader> readers;
  private final Constructor<T> constructor;

  /// The columns that were last matched, so that the rows of a result are matched only once.
  private volatile @Nullable Binding last;

  /// @throws IllegalArgumentException if the class is not a record that rows can be mapped to
  @SuppressWarnings("unchecked") // each class has a mapper of its own type
  static <T> RecordMapper<T> of(Class<T> type) {
    return (RecordMapper<T>) KNOWN.get(type);
  }

  private RecordMapper(Class<T> type) {
    if (!type.isRecord()) {
      throw new IllegalArgumentException(type.getName() + " is not a record class");
    }
    this.type = type;
    this.components = List.of(type.getRecordComponents());
    this.readers = components.stream().map(RecordMapper::reader).toList();
    try {
      this.constructor =
          type.getDeclaredConstructor(
              components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(type.getName() + " has no canonical constructor", e);
    }
    if (!constructor.trySetAccessible()) {
      throw new IllegalArgumentException(
          type.getName()
              + " is not accessible: make it public and export its package, or open that");
    }
  }

  private static Reader reader(RecordComponent component) {
    try {
      return reader(component.getGenericType());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(nameOf(component) + ": " + e.getMessage(), e);
    }
  }

  private static Reader reader(Type declared) {
    if (declared instanceof Class<?> plain) {
      SqlConversions.requireSupported(plain);
      return (row, column) -> row.get(column, plain);
    }
    if (declared instanceof ParameterizedType generic) {
      Type argument = generic.getActualTypeArguments()[0];
      if (generic.getRawType().equals(Optional.class)) {
        Reader present = reader(argument);
        return (row, column) -> Optional.ofNullable(present.read(row, column));
      }
      if (generic.getRawType().equals(List.class) && argument instanceof Class<?> element) {
        SqlConversions.requireSupported(element);
        return (row, column) -> row.getList(column, element);
      }
    }
    throw new IllegalArgumentException("no SQL value converts to " + declared.getTypeName());
  }

  private static String nameOf(RecordComponent component) {
    return component.getDeclaringRecord().getSimpleName() + "." + component.getName();
  }

  List<T> mapAll(List<SqlRow> rows) {
    return rows.stream().map(this::map).toList();
  }

  T map(SqlRow row) {
    List<Integer> indexes = bind(row.columns());
    @Nullable Object[] values = new Object[components.size()];
    for (int i = 0; i < values.length; i++) {
      int column = indexes.get(i);
      if (components.get(i).getType().isPrimitive() && row.isNull(column)) {
        throw new IllegalStateException(
            "column \"%s\" is NULL, but %s is primitive; use its wrapper class or an Optional"
                .formatted(row.columns().get(column).name(), nameOf(components.get(i))));
      }
      values[i] = readers.get(i).read(row, column);
    }
    return construct(values);
  }

  private T construct(@Nullable Object[] values) {
    try {
      return constructor.newInstance(values);
    } catch (InvocationTargetException e) {
      // A canonical constructor declares no checked exceptions.
      if (e.getCause() instanceof RuntimeException refused) {
        throw refused;
      }
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException("the constructor of " + type.getName() + " failed", e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot construct " + type.getName(), e);
    }
  }

  private List<Integer> bind(List<SqlColumn> columns) {
    Binding known = last;
    if (known == null || !known.columns().equals(columns)) {
      known = new Binding(columns, components.stream().map(each -> find(each, columns)).toList());
      last = known;
    }
    return known.indexes();
  }

  private static int find(RecordComponent component, List<SqlColumn> columns) {
    int[] found = matching(columns, component.getName()::equals);
    if (found.length == 0) {
      String wanted = component.getName().replace("_", "");
      found = matching(columns, name -> name.replace("_", "").equalsIgnoreCase(wanted));
    }
    if (found.length != 1) {
      throw new IllegalArgumentException(
          "%s matches %s of the columns %s; choose names with AS"
              .formatted(
                  nameOf(component),
                  found.length == 0 ? "none" : "several",
                  columns.stream().map(SqlColumn::name).toList()));
    }
    return found[0];
  }

  private static int[] matching(List<SqlColumn> columns, Predicate<String> name) {
    return IntStream.range(0, columns.size())
        .filter(i -> name.test(columns.get(i).name()))
        .toArray();
  }
}
