package io.halcyon.raftstorage.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.HalcyonException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ConstantDescs;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RatisInternalsTest {
  @Test
  void theRatisOfTheBuildHasEveryMember() {
    assertThatCode(RatisInternals::verify).doesNotThrowAnyException();
  }

  @Test
  void theWorkaroundsWereReviewedForTheRatisOfTheBuild() {
    assertThat(RatisInternals.foundVersion())
        .as("review docs/internals/raft-and-ratis.md#workarounds, then change BUILT_FOR")
        .isEqualTo(RatisInternals.BUILT_FOR);
  }

  @Test
  void anotherRatisIsRefusedWithBothVersionsAndAllMissingMembers() throws Exception {
    var verify = new ChangedRatis().loadClass(RatisInternals.class.getName()).getMethod("verify");

    assertThatThrownBy(() -> verify.invoke(null))
        .cause()
        .isInstanceOf(HalcyonException.class)
        .hasMessageEndingWith(
            "Halcyon was built for Apache Ratis "
                + RatisInternals.BUILT_FOR
                + ", but the class path has version 9.9.9, which lacks:"
                + " AtomicReference<Long> StateMachineUpdater.stopIndex;"
                + " RaftLogIndex FollowerInfoImpl.matchIndex;"
                + " long LogSegment.totalFileSize;"
                + " void FollowerInfoImpl.catchUp();"
                + " long LogSegment.getStartIndex()");
  }

  /// Loads this package again, with a Ratis that lacks a class, a field and a method, and has a
  /// field of another type.
  private static final class ChangedRatis extends ClassLoader {
    private static final ClassTransform CHANGES =
        (type, member) -> {
          switch (member) {
            case FieldModel field when field.fieldName().equalsString("stopIndex") -> {}
            case MethodModel method when method.methodName().equalsString("getStartIndex") -> {}
            case FieldModel field when field.fieldName().equalsString("totalFileSize") ->
                type.withField("totalFileSize", ConstantDescs.CD_int, ClassFile.ACC_PRIVATE);
            default -> type.with(member);
          }
        };

    ChangedRatis() {
      super(RatisInternalsTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.endsWith(".FollowerInfoImpl")) {
        throw new ClassNotFoundException(name);
      }
      if (!name.startsWith("org.apache.ratis.")
          && !name.startsWith(RatisInternals.class.getPackageName())) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? define(name) : loaded;
    }

    private Class<?> define(String name) throws ClassNotFoundException {
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] bytes = Objects.requireNonNull(in, name).readAllBytes();
        if (name.endsWith(".LogSegment") || name.endsWith(".StateMachineUpdater")) {
          bytes = ClassFile.of().transformClass(ClassFile.of().parse(bytes), CHANGES);
        }
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }

    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
      return name.endsWith("ratis-server/pom.properties")
          ? new ByteArrayInputStream("version=9.9.9".getBytes(StandardCharsets.UTF_8))
          : super.getResourceAsStream(name);
    }
  }
}
