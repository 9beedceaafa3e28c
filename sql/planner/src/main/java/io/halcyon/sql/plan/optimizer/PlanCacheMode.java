package io.halcyon.sql.plan.optimizer;

import org.jspecify.annotations.Nullable;

/// The values of the setting `plan_cache_mode`.
public enum PlanCacheMode {
  AUTO,
  FORCE_GENERIC_PLAN,
  FORCE_CUSTOM_PLAN;

  public static final String SETTING = "plan_cache_mode";

  static PlanCacheMode of(@Nullable String setting) {
    return switch (setting) {
      case "force_generic_plan" -> FORCE_GENERIC_PLAN;
      case "force_custom_plan" -> FORCE_CUSTOM_PLAN;
      case null, default -> AUTO;
    };
  }
}
