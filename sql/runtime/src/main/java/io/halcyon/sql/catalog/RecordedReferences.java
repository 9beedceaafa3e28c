package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/// The references of one object's stored SQL, as they were when it was bound. Stored as JSON.
///
/// @param object the id of the object
public record RecordedReferences(int object, List<OfText> texts) {
  /// The references of one text. Texts without any are left out.
  ///
  /// @param partial whether the text did not bind, and so may have more
  public record OfText(
      StoredText.Slot slot,
      List<Reference> references,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean partial) {
    public OfText {
      references = List.copyOf(references);
    }
  }

  public RecordedReferences {
    texts = List.copyOf(texts);
  }

  List<Reference> in(StoredText.Slot slot) {
    for (OfText text : texts) {
      if (text.slot().equals(slot)) {
        return text.references();
      }
    }
    return List.of();
  }

  /// Returns the ids of the other objects that it refers to.
  List<Integer> targets() {
    return texts.stream()
        .flatMap(text -> text.references().stream())
        .map(Reference::id)
        .filter(id -> id != object && id != 0)
        .distinct()
        .toList();
  }
}
