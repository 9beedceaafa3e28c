package io.halcyon.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.halcyon.proto.v1.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Released clients, and the servers of a rolling upgrade, still understand this build.
class ReleasedProtocolTest {
  @SuppressWarnings("StreamResourceLeak") // JUnit closes it
  static Stream<Path> releases() throws IOException {
    return Files.list(Path.of("src", "test", "resources", "released"));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyReleasedDeclarationIsUnchanged(Path release) throws Exception {
    List<String> broken = new ArrayList<>(Files.readAllLines(release));
    assertThat(broken).isNotEmpty();

    broken.removeAll(Declarations.ofClasses(Path.of("target", "classes")));

    assertThat(broken).as("released declarations that were removed or changed").isEmpty();
  }

  static Stream<Consumer<FieldDescriptorProto.Builder>> breaks() {
    return Stream.of(
        field -> field.setNumber(999),
        field -> field.setName("other").clearJsonName(),
        field -> field.setType(FieldDescriptorProto.Type.TYPE_STRING),
        field -> field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED));
  }

  @ParameterizedTest
  @MethodSource("breaks")
  void aChangedFieldIsNoticed(Consumer<FieldDescriptorProto.Builder> change) throws Exception {
    FileDescriptor file = PutRequest.getDescriptor().getFile();
    FileDescriptorProto.Builder changed = file.toProto().toBuilder();
    change.accept(
        changed
            .getMessageTypeBuilder(PutRequest.getDescriptor().getIndex())
            .getFieldBuilder(PutRequest.getDescriptor().findFieldByName("key").getIndex()));
    List<String> broken = new ArrayList<>(Declarations.of(file));

    broken.removeAll(
        Declarations.of(
            FileDescriptor.buildFrom(
                changed.build(), file.getDependencies().toArray(FileDescriptor[]::new))));

    assertThat(broken).singleElement().asString().startsWith("field halcyon.v1.PutRequest.key = ");
  }
}
