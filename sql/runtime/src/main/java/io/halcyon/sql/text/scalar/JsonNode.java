package io.halcyon.sql.text.scalar;

import java.util.List;

/// A value in a JSON text, with its position. Keys keep their order and may be repeated.
///
/// @param start the offset of its first character
/// @param end the offset after its last character
/// @param string the content of a string
/// @param members the members of an object, or the elements of an array with empty keys
public record JsonNode(Kind kind, int start, int end, String string, List<Member> members) {
  /// The JSON type of a value.
  public enum Kind {
    NULL,
    TRUE,
    FALSE,
    NUMBER,
    STRING,
    ARRAY,
    OBJECT
  }

  /// An element of an array or a member of an object.
  public record Member(String key, JsonNode value) {}
}
