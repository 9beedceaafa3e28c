package io.halcyon.raftstorage.ratis.internal;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// How Halcyon expects a class of Ratis to declare an instance field or method.
///
/// @param owner the binary name of the declaring class
/// @param type the field's type or the method's return type, with its type arguments
record Declaration(String owner, String name, String type) {
  /// Returns the field, made accessible; null if the class does not declare it with that type.
  @Nullable Field findField() {
    try {
      Field field = ownerClass().getDeclaredField(name);
      return usable(field, field.getModifiers(), field.getGenericType().getTypeName())
          ? field
          : null;
    } catch (ReflectiveOperationException | TypeNotPresentException | NoClassDefFoundError _) {
      return null; // RatisInternals.verify reports it
    }
  }

  /// Returns the method, made accessible; null if the class does not declare it with that type.
  ///
  /// @param parameters the binary names of the parameters' types
  @Nullable Method findMethod(String... parameters) {
    try {
      return Stream.of(ownerClass().getDeclaredMethods())
          .filter(method -> method.getName().equals(name))
          .filter(method ->
              Stream.of(method.getParameterTypes())
                  .map(Class::getName)
                  .toList()
                  .equals(List.of(parameters)))
          .filter(method ->
              usable(method, method.getModifiers(), method.getGenericReturnType().getTypeName()))
          .findAny()
          .orElse(null);
    } catch (ReflectiveOperationException | TypeNotPresentException | NoClassDefFoundError _) {
      return null; // RatisInternals.verify reports it
    }
  }

  private Class<?> ownerClass() throws ClassNotFoundException {
    return Class.forName(owner, false, Declaration.class.getClassLoader());
  }

  private boolean usable(AccessibleObject member, int modifiers, String foundType) {
    return foundType.equals(type) && !Modifier.isStatic(modifiers) && member.trySetAccessible();
  }

  /// Returns the declaration as Java would write it, without packages.
  @Override
  public String toString() {
    return (type + " " + owner + "." + name).replaceAll("\\b([a-z]+\\.)+", "");
  }
}
