package io.halcyon.core.hlc;

import io.halcyon.core.config.DurationText;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Provides the cluster time. That is the machine's wall clock as long as it agrees with the
/// monotonic clock and with the other nodes. Otherwise it is the last good reading, advanced by the
/// monotonic clock.
///
/// An HLC never goes back, so one reading of a wall clock that is hours ahead would keep its node
/// out of the cluster for hours. This clock follows a step only after {@link #check} has confirmed
/// it. No ordering guarantee depends on this class, only availability.
///
/// | `check` finds, in this order | the time |
/// |---|---|
/// | no node has a time yet | begins at {@link ClockSurvey#startTime}, once there is one |
/// | half of the other nodes' times agree with the wall clock | is the wall clock |
/// | a majority's wall clocks have been ahead for the step delay | is the wall clock |
/// | a majority's wall clocks have been behind for the step delay | runs 10 % slow until it meets them |
/// | the time differs from the median of the nodes' | is that median |
///
/// Thread-safe. Reading takes no lock; {@link #check} is called by one thread at a time.
public final class GuardedClock implements PhysicalClock {
  /// The default step delay: how long a step of all clocks must last before timestamps follow it.
  public static final Duration STEP_DELAY = Duration.ofMinutes(1);

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final int SLEW_DIVISOR = 10;

  /// Small corrections of the wall clock accumulate for this long before the base is updated.
  private static final long REBASE_MILLIS = 1_000;

  /// The time was `timeMillis` when the monotonic clock read `monotonicMillis`.
  private record Base(long timeMillis, long monotonicMillis) {
    long at(long monotonic) {
      return timeMillis + monotonic - monotonicMillis;
    }
  }

  /// A step that a majority's wall clocks have shown since `sinceMillis` on the monotonic clock.
  private record Step(long offsetMillis, long sinceMillis, long checkedMillis) {}

  private final PhysicalClock machine;
  private final long followMillis;
  private final long toleranceMillis;
  private final long stepDelayMillis;
  private final AtomicReference<@Nullable Base> base = new AtomicReference<>();
  private volatile long resumeMillis = Long.MAX_VALUE;
  private volatile @Nullable Step common;
  private volatile @Nullable ClockProblem problem;

  /// @param stepDelay see {@link #STEP_DELAY}
  public GuardedClock(PhysicalClock machine, ClockConfig config, Duration stepDelay) {
    this.machine = machine;
    this.followMillis = config.maxOffset().toMillis();
    this.toleranceMillis = config.acceptedLead().toMillis();
    this.stepDelayMillis = stepDelay.toMillis();
  }

  /// Caps the time at `millis` until it is checked, so that no unchecked time is persisted. A
  /// process that persists nothing uses its wall clock until then.
  ///
  /// @param millis the time that the process had reached, according to its stored bound
  public void holdAt(long millis) {
    resumeMillis = millis;
  }

  @Override
  public long millis() {
    Base known = base.get();
    long wall = machine.millis();
    if (known == null) {
      return Math.min(wall, resumeMillis);
    }
    long monotonic = monotonicMillis();
    long expected = known.at(monotonic);
    if (Math.abs(wall - expected) > followMillis) {
      return expected;
    }
    if (monotonic - known.monotonicMillis() >= REBASE_MILLIS) {
      base.compareAndSet(known, new Base(wall, monotonic));
    }
    return wall;
  }

  @Override
  public long wallMillis() {
    return common == null ? millis() : machine.millis();
  }

  @Override
  public long wallMicros() {
    long wall = machine.wallMicros();
    if (common != null) {
      return wall;
    }
    Base known = base.get();
    if (known == null) {
      return wall / 1_000 <= resumeMillis ? wall : resumeMillis * 1_000;
    }
    long expected = known.at(0) * 1_000 + Math.floorDiv(machine.monotonicNanos(), 1_000);
    return Math.abs(wall / 1_000 - expected / 1_000) > followMillis ? expected : wall;
  }

  @Override
  public long monotonicNanos() {
    return machine.monotonicNanos();
  }

  @Override
  public int slowdown() {
    return machine.slowdown();
  }

  @Override
  public long stretch(long timeoutNanos) {
    return machine.stretch(timeoutNanos);
  }

  private long monotonicMillis() {
    return Math.floorDiv(machine.monotonicNanos(), NANOS_PER_MILLI);
  }

  /// Returns whether the time has been compared with other nodes' since the start.
  public boolean checked() {
    return base.get() != null;
  }

  /// Returns how far the wall clock is ahead of the time; 0 while it is followed, or unchecked.
  public long stepMillis() {
    Base known = base.get();
    long step = known == null ? 0 : machine.millis() - known.at(monotonicMillis());
    return Math.abs(step) > followMillis ? step : 0;
  }

  public ClockReading reading() {
    boolean checked = checked();
    return new ClockReading(machine.millis(), checked ? millis() : resumeMillis, checked);
  }

  /// Returns the problem that the last {@link #check} found, if any.
  public Optional<ClockProblem> problem() {
    return Optional.ofNullable(problem);
  }

  /// Compares the clocks with those of the nodes, and corrects the time.
  ///
  /// @param surveyor takes this process's reading and returns the nodes' current readings
  public void check(Function<ClockReading, ClockSurvey> surveyor) {
    long monotonic = monotonicMillis();
    ClockReading own = reading();
    ClockSurvey survey = surveyor.apply(own);
    if (monotonicMillis() - monotonic > followMillis / 2) {
      return; // this thread was paused between the readings
    }
    long wall = own.wallMillis();
    OptionalLong next = own.checked() ? corrected(survey, own, monotonic) : first(survey, wall);
    if (next.isPresent()) {
      base.set(new Base(next.getAsLong(), monotonic));
    }
    long step = wall - next.orElse(own.timeMillis());
    if (!checked() || Math.abs(step) <= toleranceMillis) {
      common = null;
      problem = null;
    } else {
      problem = survey.wallsAgreeOn(wall, toleranceMillis) ? commonStep(step) : ownStep(step);
    }
  }

  private OptionalLong first(ClockSurvey survey, long wall) {
    long[] times = survey.times(false);
    if (times.length == 0) {
      return survey.startTime(wall, toleranceMillis);
    }
    return OptionalLong.of(halfAgree(times, wall) ? wall : median(times));
  }

  /// Returns the corrected time; empty if no correction is needed.
  private OptionalLong corrected(ClockSurvey survey, ClockReading own, long monotonic) {
    long wall = own.wallMillis();
    long time = own.timeMillis();
    Step before = common;
    Step step = noteCommonStep(survey, wall, wall - time, monotonic);
    if (Math.abs(wall - time) > followMillis && halfAgree(survey.times(false), wall)) {
      return OptionalLong.of(wall);
    }
    boolean lasting = step != null && monotonic - step.sinceMillis() >= stepDelayMillis;
    if (step != null && (Math.abs(wall - time) <= toleranceMillis || (lasting && wall > time))) {
      return OptionalLong.of(wall);
    }
    long[] times = survey.times(true);
    if (times.length > 0 && isOutvoted(survey, own, times)) {
      return OptionalLong.of(median(times));
    }
    return lasting && before != null
        ? OptionalLong.of(time - (monotonic - before.checkedMillis()) / SLEW_DIVISOR)
        : OptionalLong.empty();
  }

  private boolean isOutvoted(ClockSurvey survey, ClockReading own, long[] times) {
    long time = own.timeMillis();
    if (Math.abs(own.wallMillis() - time) > followMillis) {
      // Monotonic clocks drift apart.
      return Math.abs(median(times) - time) > followMillis;
    }
    // The first node to follow a cluster-wide step waits for the others, because its HLC has
    // already advanced.
    boolean first = median(times) < time && survey.wallsAgreeOn(time, toleranceMillis);
    return !first && !halfAgree(times, time);
  }

  private @Nullable Step noteCommonStep(
      ClockSurvey survey, long wall, long offset, long monotonic) {
    Step before = common;
    Step step = null;
    if (Math.abs(offset) > followMillis && survey.wallsAgreeOn(wall, toleranceMillis)) {
      long since =
          before != null && Math.abs(offset - before.offsetMillis()) <= toleranceMillis
              ? before.sinceMillis()
              : monotonic;
      step = new Step(offset, since, monotonic);
    }
    common = step;
    return step;
  }

  private boolean halfAgree(long[] times, long millis) {
    long near =
        Arrays.stream(times).filter(time -> Math.abs(time - millis) <= toleranceMillis).count();
    return near > 0 && 2 * near >= times.length;
  }

  /// Of two middle values, returns the earlier, because a time that is behind can catch up
  /// immediately.
  private static long median(long[] ascending) {
    return ascending[(ascending.length - 1) / 2];
  }

  private static ClockProblem ownStep(long step) {
    return new ClockProblem(
        "the wall clock is %s the cluster time, and no majority of the nodes confirms it"
            .formatted(ClockProblem.offset(step)),
        "correct this machine's clock (NTP); until then its monotonic clock keeps the cluster time",
        true);
  }

  private ClockProblem commonStep(long step) {
    return new ClockProblem(
        "the wall clocks of the cluster are %s its timestamps".formatted(ClockProblem.offset(step)),
        step > 0
            ? "if that is wrong, correct them at once: timestamps follow after %s and never go back"
                .formatted(DurationText.format(Duration.ofMillis(stepDelayMillis)))
            : "if that is wrong, correct them; otherwise timestamps run 10 % slow until they agree",
        false);
  }
}
