package io.halcyon.chaos.run;

import io.halcyon.chaos.application.Application;
import io.halcyon.chaos.application.CommandOutput;
import io.halcyon.chaos.application.CommandResult;
import io.halcyon.chaos.probe.ProbeActivity;
import io.halcyon.chaos.probe.Sample;
import io.halcyon.checker.report.Activity;
import io.halcyon.checker.report.Event;
import io.halcyon.checker.report.Fault;
import io.halcyon.verify.workload.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.stream.IntStream;

/// What happened in a run: its faults, the stalls that the probe saw, and what the user's commands
/// printed.
record RunTimeline(List<Fault> faults, List<Sample> samples, List<CommandResult> commands) {
  /// Returns the chart's lanes. They show a stall even if no workload runs.
  Activity activity() {
    List<Activity.Lane> lanes = new ArrayList<>();
    lanes.add(ProbeActivity.of(samples, true).lane("probe writes"));
    lanes.add(ProbeActivity.of(samples, false).lane("probe reads"));
    for (CommandResult command : commands) {
      SortedMap<Integer, Long> lines = command.output().linesPerSecond();
      if (command.phase() == Application.Phase.RUN && !lines.isEmpty()) {
        lanes.add(
            new Activity.Lane(
                "lines of --run",
                IntStream.rangeClosed(0, lines.lastKey())
                    .mapToObj(second -> new Activity.Count(lines.getOrDefault(second, 0L), 0, 0))
                    .toList()));
      }
    }
    return new Activity(lanes);
  }

  /// Returns the events, in no particular order of time.
  List<Event> events() {
    List<Event> events = new ArrayList<>();
    for (Fault fault : faults) {
      events.add(new Event(fault.fromNanos(), Event.Kind.FAULT, "fault", fault.name()));
      if (fault.toNanos() != Long.MAX_VALUE) {
        events.add(new Event(fault.toNanos(), Event.Kind.FAULT, "fault", "healed"));
      }
    }
    addStalls(events, true);
    addStalls(events, false);
    commands.forEach(command -> addCommand(events, command));
    return events;
  }

  private void addStalls(List<Event> events, boolean write) {
    for (Activity.Stall stall : ProbeActivity.of(samples, write).stalls()) {
      String text =
          String.format(
              Locale.ROOT,
              "%s stall for %.1f s, until %.1f s",
              write ? "writes" : "reads",
              (stall.toNanos() - stall.fromNanos()) / 1e9,
              stall.toNanos() / 1e9);
      events.add(new Event(shownAt(stall), Event.Kind.TROUBLE, "probe", text));
    }
  }

  /// A call that a fault has caught began before it, but is listed after it.
  private long shownAt(Activity.Stall stall) {
    return faults.stream()
        .mapToLong(Fault::fromNanos)
        .filter(begin -> begin > stall.fromNanos() && begin - stall.fromNanos() < 500_000_000)
        .findFirst()
        .orElse(stall.fromNanos());
  }

  private static void addCommand(List<Event> events, CommandResult command) {
    String source = command.phase().option();
    events.add(new Event(command.fromNanos(), Event.Kind.NOTE, source, "started"));
    long next = 1;
    for (CommandOutput.Line line : command.output().lines()) {
      if (line.number() > next) {
        String gap =
            String.format(Locale.ROOT, "… %,d more in %s", line.number() - next, command.logName());
        events.add(new Event(events.getLast().nanos(), Event.Kind.NOTE, source, gap));
      }
      events.add(new Event(line.nanos(), Event.Kind.OUTPUT, source, line.text()));
      next = line.number() + 1;
    }
    Event.Kind kind = command.decision() == Decision.VALID ? Event.Kind.NOTE : Event.Kind.TROUBLE;
    events.add(new Event(command.toNanos(), kind, source, command.ending()));
  }
}
