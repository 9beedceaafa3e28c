package io.halcyon.client;

/// A Java enum whose labels in SQL differ from the names of its constants. The client sends and
/// matches any other enum by `name()`.
///
/// ```java
/// enum Mood implements SqlEnum {
///   SAD, HAPPY;
///
///   public String label() {
///     return name().toLowerCase(Locale.ROOT);
///   }
/// }
/// ```
public interface SqlEnum {
  /// Returns the label of this constant in the SQL enum type, or its text in a text column.
  String label();
}
