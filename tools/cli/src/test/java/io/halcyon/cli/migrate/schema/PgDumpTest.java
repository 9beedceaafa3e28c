package io.halcyon.cli.migrate.schema;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PgDumpTest {
  @Test
  void theMaintainPrivilegeIsLeftOut() {
    String dump =
        """
        -- Name: TABLE a; Type: ACL; Schema: public; Owner: app
        GRANT SELECT,MAINTAIN,UPDATE ON TABLE public.a TO bob;
        GRANT MAINTAIN ON TABLE public.a TO eve;
        GRANT SELECT("MAINTAIN") ON TABLE public.a TO "GRANT MAINTAIN ON ";
        -- Name: TABLE b; Type: ACL; Schema: public; Owner: app
        REVOKE MAINTAIN ON TABLE public.b FROM app;
        -- Name: DEFAULT PRIVILEGES FOR TABLES; Type: DEFAULT ACL; Schema: -; Owner: app
        ALTER DEFAULT PRIVILEGES FOR ROLE "a GRANT MAINTAIN ON " GRANT SELECT,MAINTAIN ON TABLES TO bob;
        """;

    assertThat(PgDump.parse(dump))
        .hasSize(2)
        .flatMap(SchemaObject::statements)
        .containsExactly(
            "GRANT SELECT,UPDATE ON TABLE public.a TO bob",
            "GRANT SELECT(\"MAINTAIN\") ON TABLE public.a TO \"GRANT MAINTAIN ON \"",
            "ALTER DEFAULT PRIVILEGES FOR ROLE \"a GRANT MAINTAIN ON \" GRANT SELECT ON TABLES TO bob");
  }
}
