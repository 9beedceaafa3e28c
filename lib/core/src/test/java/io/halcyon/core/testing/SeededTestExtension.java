package io.halcyon.core.testing;

import io.halcyon.core.runtime.Randomness;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;

/// Runs the methods that {@link SeededTest} marks.
final class SeededTestExtension implements TestTemplateInvocationContextProvider {
  private static final int RUNS_MAX = 100_000;

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return AnnotationSupport.isAnnotated(context.getTestMethod(), SeededTest.class);
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    SeededTest test =
        AnnotationSupport.findAnnotation(context.getTestMethod(), SeededTest.class).orElseThrow();
    if (test.runs() < 1 || test.runs() > RUNS_MAX) {
      throw new IllegalArgumentException(
          "runs must be within 1 and " + RUNS_MAX + ": " + test.runs());
    }
    return Seeds.configured()
        .many(LongStream.of(test.regressions()), Tier.configured().scale(test.runs()))
        .mapToObj(SeededRun::new);
  }

  /// One run of the method with one seed.
  private record SeededRun(long seed)
      implements TestTemplateInvocationContext, ParameterResolver, TestExecutionExceptionHandler {
    @Override
    public String getDisplayName(int invocationIndex) {
      return "seed " + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      Class<?> type = parameter.getParameter().getType();
      return type == long.class || type == RandomGenerator.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == long.class
          ? (Object) seed
          : Randomness.seeded(seed);
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure)
        throws Throwable {
      throw new AssertionError(
          "seed "
              + seed
              + " (replay with -D"
              + Seeds.REPLAY_PROPERTY
              + "="
              + seed
              + "): "
              + failure,
          failure);
    }
  }
}
