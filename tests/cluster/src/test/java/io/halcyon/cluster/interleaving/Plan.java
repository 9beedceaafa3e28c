package io.halcyon.cluster.interleaving;

import org.jspecify.annotations.Nullable;

/// All that determines a run.
public record Plan(Scenario scenario, long seed, @Nullable Mutant mutant) {}
