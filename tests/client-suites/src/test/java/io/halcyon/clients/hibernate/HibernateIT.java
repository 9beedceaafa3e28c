package io.halcyon.clients.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Covered;
import jakarta.persistence.LockModeType;
import jakarta.persistence.OptimisticLockException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.hibernate.SessionFactory;
import org.hibernate.Version;
import org.hibernate.cfg.Configuration;
import org.hibernate.exception.ConstraintViolationException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class HibernateIT {
  @RegisterExtension static final ClusterOfSuites CLUSTER = new ClusterOfSuites();

  private static final String SCHEMA = "hibernate_suite";
  private static @Nullable SessionFactory made;

  private static SessionFactory factory(String schemaTool) {
    Configuration configuration =
        new Configuration()
            .addAnnotatedClass(Author.class)
            .addAnnotatedClass(Book.class)
            .setProperty("hibernate.connection.url", CLUSTER.jdbc(SCHEMA, ""))
            .setProperty("hibernate.hbm2ddl.auto", schemaTool)
            .setProperty("hibernate.connection.pool_size", "3");
    return configuration.buildSessionFactory();
  }

  @BeforeAll
  static void createSchema() throws SQLException {
    CLUSTER.freshSchema(SCHEMA);
    made = factory("create");
  }

  private static SessionFactory sessions() {
    return Objects.requireNonNull(made);
  }

  @AfterAll
  static void say() {
    sessions().close();
    Covered.say(
        "Hibernate " + Version.getVersionString(),
        "schema created, updated and validated; relations, enums, json, arrays, HQL, paging, locks");
  }

  @BeforeEach
  void begin() {
    sessions()
        .inTransaction(session ->
            session
                .createSelectionQuery("from Author", Author.class)
                .list()
                .forEach(session::remove));
    sessions()
        .inTransaction(session -> {
          Book one = new Book("One", "10.50");
          one.detail = Map.of("pages", "3");
          one.keywords = new String[] {"a", "b"};
          one.translations.addAll(List.of("de", "fr"));
          session.persist(new Author("Ada").with(one).with(new Book("Two", "20")));
          session.persist(new Author("Bob").with(new Book("Three", "5")));
        });
  }

  @Test
  void theSchemaIsAsTheEntitiesWantIt() {
    factory("validate").close();
    factory("update").close();
    factory("validate").close();
  }

  @Test
  void entitiesAreReadAsTheyWereWritten() {
    sessions()
        .inSession(session -> {
          Author ada =
              session
                  .createSelectionQuery(
                      "from Author a join fetch a.books where a.name = :name", Author.class)
                  .setParameter("name", "Ada")
                  .getSingleResult();
          assertThat(ada.rank).isEqualTo(Author.Rank.NEW);
          assertThat(ada.made).isNotNull();
          assertThat(ada.books).extracting(book -> book.title).containsExactly("One", "Two");
          Book one = ada.books.getFirst();
          assertThat(one.detail).containsEntry("pages", "3");
          assertThat(one.keywords).containsExactly("a", "b");
          assertThat(one.translations).containsExactlyInAnyOrder("de", "fr");
          assertThat(one.price).isEqualByComparingTo("10.50");
        });
  }

  @Test
  void queriesGroupAndPage() {
    sessions()
        .inSession(session -> {
          assertThat(
                  session
                      .createSelectionQuery(
                          "select a.name, count(b), sum(b.price) from Author a join a.books b"
                              + " group by a having count(b) > 1",
                          Object[].class)
                      .getSingleResult())
              .satisfies(row -> assertThat(row[0]).isEqualTo("Ada"))
              .satisfies(row -> assertThat(row[1]).isEqualTo(2L));
          assertThat(
                  session
                      .createSelectionQuery("select title from Book order by price", String.class)
                      .setFirstResult(1)
                      .setMaxResults(1)
                      .list())
              .containsExactly("One");
          assertThat(
                  session
                      .createSelectionQuery(
                          "select title from Book where exists (select 1 from Author a"
                              + " where a = author and lower(a.name) like 'b%')",
                          String.class)
                      .list())
              .containsExactly("Three");
        });
  }

  @Test
  void locksAndVersionsKeepChangesApart() {
    Author read = sessions().fromSession(session -> ada(session, LockModeType.NONE));
    sessions()
        .inTransaction(session -> {
          Author locked = ada(session, LockModeType.PESSIMISTIC_WRITE);
          locked.rank = Author.Rank.KNOWN;
        });
    read.name = "Late";
    assertThatThrownBy(() -> sessions().inTransaction(session -> session.merge(read)))
        .isInstanceOf(OptimisticLockException.class);
    assertThat(sessions().fromSession(session -> ada(session, LockModeType.NONE)).rank)
        .isEqualTo(Author.Rank.KNOWN);
  }

  private static Author ada(org.hibernate.Session session, LockModeType lock) {
    return Objects.requireNonNull(
        session
            .createQuery("from Author where name = 'Ada'", Author.class)
            .setLockMode(lock)
            .getSingleResult());
  }

  @Test
  void aConstraintIsNamedWhenItIsViolated() {
    assertThatThrownBy(
            () -> sessions().inTransaction(session -> session.persist(new Author("Ada"))))
        .isInstanceOfSatisfying(
            ConstraintViolationException.class,
            e -> assertThat(e.getSQLException().getSQLState()).isEqualTo("23505"));
  }

  @Test
  void manyAreChangedAtOnce() {
    int changed =
        sessions()
            .fromTransaction(session ->
                session
                    .createMutationQuery(
                        "update Book set price = price * 2 where author in"
                            + " (from Author where name = 'Ada')")
                    .executeUpdate());
    assertThat(changed).isEqualTo(2);
  }
}
