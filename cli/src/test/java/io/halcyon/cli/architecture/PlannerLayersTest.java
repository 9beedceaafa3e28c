package io.halcyon.cli.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import org.junit.jupiter.api.Test;

/// The planner is a layer below the engine, and its packages are layers too.
class PlannerLayersTest {
  @Test
  void thePlannerKnowsNothingOfTheEngine() {
    noClasses()
        .that()
        .resideInAPackage("io.halcyon.sql.plan..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "..sql.engine",
            "..sql.execute",
            "..sql.table",
            "..sql.storage",
            "..sql.schema",
            "..sql.role",
            "..sql.system")
        .check(SourceTree.WRITTEN);
  }

  @Test
  void itsPackagesHaveNoCycle() {
    slices()
        .matching("io.halcyon.sql.plan.(*)")
        .should()
        .beFreeOfCycles()
        .check(SourceTree.WRITTEN);
  }
}
