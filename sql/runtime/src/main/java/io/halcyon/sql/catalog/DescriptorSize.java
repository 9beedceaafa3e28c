package io.halcyon.sql.catalog;

import io.halcyon.sql.type.SqlType;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Estimates the memory of a descriptor. It walks the components of records, so that a new field
/// counts without a change here. A role's grants are left out; see {@link CatalogUsage}.
final class DescriptorSize {
  private static final int HEADER_BYTES = 16;
  private static final int REFERENCE_BYTES = 4;

  /// What the numbers and flags of a record add to a compressed descriptor.
  private static final int PACKED_RECORD_BYTES = 12;

  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          RecordComponent[] components = type.getRecordComponents();
          List<Method> references =
              Arrays.stream(components)
                  .filter(each -> !each.getType().isPrimitive())
                  .map(RecordComponent::getAccessor)
                  .toList();
          references.forEach(accessor -> accessor.setAccessible(true));
          return new Shape(HEADER_BYTES + REFERENCE_BYTES * components.length, references);
        }
      };

  private record Shape(int bytes, List<Method> references) {}

  private long decoded;
  private long packed;

  DescriptorSize(Descriptor object) {
    add(object);
  }

  /// Returns the bytes of the descriptor's objects.
  long decoded() {
    return decoded;
  }

  /// Returns the bytes of its {@link PackedTable} if its texts do not compress.
  long packed() {
    return packed;
  }

  private void add(@Nullable Object value) {
    switch (value) {
      case null -> {}
      case Enum<?> _, Boolean _, SqlType _, IdMap<?> _, IdSet _ -> {}
      case String text -> addText(text);
      case Collection<?> elements -> addElements(elements);
      case Map<?, ?> map -> {
        addElements(map.keySet());
        addElements(map.values());
      }
      case Record record -> addRecord(record);
      default -> {
        decoded += HEADER_BYTES;
        packed += REFERENCE_BYTES;
      }
    }
  }

  private void addText(String text) {
    long wide = 0;
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      wide += each < ' ' || each > '~' ? 1 : 0;
    }
    boolean latin1 = wide == 0 || text.chars().allMatch(each -> each <= 0xff);
    decoded += 3 * HEADER_BYTES + (latin1 ? 1L : 2L) * text.length();
    packed += text.length() + 2 * wide;
  }

  private void addElements(Collection<?> elements) {
    if (!elements.isEmpty()) {
      decoded += HEADER_BYTES + 2L * REFERENCE_BYTES * elements.size();
      elements.forEach(this::add);
    }
  }

  private void addRecord(Record record) {
    Shape shape = SHAPES.get(record.getClass());
    decoded += shape.bytes();
    packed += PACKED_RECORD_BYTES;
    try {
      for (Method accessor : shape.references()) {
        add(accessor.invoke(record));
      }
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot read " + record.getClass().getName(), e);
    }
  }
}
