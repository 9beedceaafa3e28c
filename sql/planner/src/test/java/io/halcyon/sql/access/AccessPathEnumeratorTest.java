package io.halcyon.sql.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.plan.CatalogFixture;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class AccessPathEnumeratorTest {
  private static final CatalogFixture CATALOG =
      new CatalogFixture()
          .table(
              "t",
              1,
              10_000,
              CatalogFixture.column("a", i -> i % 100),
              CatalogFixture.column("b", i -> i % 50),
              CatalogFixture.unanalyzed("doc", Types.JSONB))
          .index("t", "a")
          .index("t", "b", UnaryOperator.identity(), "a > 90")
          .index("t", "doc", part -> part.inverted(OperatorClass.JSONB_OPS), null);

  private static BoundExpression bound(String expression) {
    return CATALOG.expressions("t").bind(new Parser(ParserConfig.DEFAULT).expression(expression));
  }

  private static TableAccess access(String... predicates) {
    return TableAccess.whole(
        CATALOG.relation("t"),
        Lists.map(List.of(predicates), AccessPathEnumeratorTest::bound),
        Long.MAX_VALUE);
  }

  private static List<AccessPath> forwardPaths(TableAccess access) {
    return Lists.filter(
        AccessPathEnumerator.paths(CATALOG, access, SessionContext.FOR_TEXTS),
        path -> !path.reverse());
  }

  private static List<String> names(String... predicates) {
    return Lists.map(forwardPaths(access(predicates)), AccessPath::name);
  }

  @Test
  void aLookupByPrimaryKeyNeedsNoAlternative() {
    assertThat(forwardPaths(access("id = 7", "a = 7")))
        .singleElement()
        .matches(path -> path.points() && path.oneShard())
        .returns(AccessCosts.START + 1, AccessPath::cost);
  }

  @Test
  void pathsComeCheapestFirst() {
    assertThat(names("a = 7")).containsExactly("Index Scan using t_a_idx", "Seq Scan");
    assertThat(names("a > 7")).containsExactly("Seq Scan", "Index Scan using t_a_idx");
  }

  @Test
  void aCoveringIndexSavesTheFetchOfEachRow() {
    TableAccess whole = access("a = 7");
    TableAccess keys =
        new TableAccess(whole.relation(), List.of(0), whole.conditions(), Long.MAX_VALUE, null);

    assertThat(forwardPaths(whole).getFirst().cost())
        .isEqualTo(AccessCosts.START + 100 * AccessCosts.entry(false));
    assertThat(forwardPaths(keys).getFirst())
        .returns("Index Only Scan using t_a_idx", AccessPath::name)
        .returns(AccessCosts.START + 100, AccessPath::cost);
  }

  @Test
  void aPartialIndexNeedsItsPredicate() {
    assertThat(names("b = 7")).doesNotContain("Index Scan using t_b_idx");
    assertThat(names("b = 7", "a > 90")).startsWith("Index Scan using t_b_idx");
  }

  @Test
  void anInvertedIndexNeedsAPredicateThatRequiresTerms() {
    assertThat(names("doc @> '{\"k\": 1}'")).startsWith("Inverted Index Scan using t_doc_idx");
    assertThat(names("doc @> '{}'")).doesNotContain("Inverted Index Scan using t_doc_idx");
  }

  @Test
  void onlyPredicatesOnTheIndexBoundAPath() {
    TableAccess access = access("a = 7", "b = 7");

    assertThat(
            AccessPathEnumerator.boundingPredicates(
                CATALOG,
                access,
                AccessPathEnumerator.cheapest(CATALOG, access, SessionContext.FOR_TEXTS)))
        .containsExactly(access.conditions().getFirst());
  }
}
