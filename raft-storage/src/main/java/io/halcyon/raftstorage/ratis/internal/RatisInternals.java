package io.halcyon.raftstorage.ratis.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.function.Supplier;

/// Accesses private members of Ratis by reflection (docs/internals/raft-and-ratis.md#workarounds).
/// Each method throws a `LinkageError` if its member does not exist.
public final class RatisInternals {
  private RatisInternals() {}

  /// Returns the value of a field.
  public static Object get(Object owner, String field) {
    try {
      return field(owner, field).get(owner);
    } catch (ReflectiveOperationException e) {
      throw incompatibleRatis(e);
    }
  }

  /// Returns a supplier that reads the field's current value.
  public static Supplier<Object> fieldReader(Object owner, String field) {
    try {
      Field found = field(owner, field);
      return () -> {
        try {
          return found.get(owner);
        } catch (IllegalAccessException e) {
          throw incompatibleRatis(e);
        }
      };
    } catch (NoSuchFieldException e) {
      throw incompatibleRatis(e);
    }
  }

  public static void set(Object owner, String field, Object value) {
    try {
      field(owner, field).set(owner, value);
    } catch (ReflectiveOperationException e) {
      throw incompatibleRatis(e);
    }
  }

  /// Returns the result of a method without parameters.
  public static Object call(Object owner, String getter) {
    try {
      Method method = owner.getClass().getDeclaredMethod(getter);
      method.setAccessible(true);
      return method.invoke(owner);
    } catch (ReflectiveOperationException e) {
      throw incompatibleRatis(e);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (field.getName().equals(name)) {
          field.setAccessible(true);
          return field;
        }
      }
    }
    throw new NoSuchFieldException(owner.getClass().getName() + "." + name);
  }

  private static LinkageError incompatibleRatis(ReflectiveOperationException cause) {
    return new LinkageError("this is not the Ratis that Halcyon was built for", cause);
  }
}
