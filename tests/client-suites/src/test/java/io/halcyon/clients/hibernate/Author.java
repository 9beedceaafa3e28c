package io.halcyon.clients.hibernate;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.annotations.CreationTimestamp;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

@Entity
class Author {
  /// How well one is known; an enum in the database, too.
  enum Rank {
    NEW,
    KNOWN
  }

  @Id
  @GeneratedValue(strategy = GenerationType.SEQUENCE)
  @Nullable Long id;

  @Version int version;

  @Column(nullable = false, unique = true, length = 40)
  String name = "";

  @JdbcTypeCode(SqlTypes.NAMED_ENUM)
  Rank rank = Rank.NEW;

  @CreationTimestamp @Nullable Instant made;

  @OneToMany(mappedBy = "author", cascade = CascadeType.ALL, orphanRemoval = true)
  @OrderBy("title")
  List<Book> books = new ArrayList<>();

  /// For Hibernate.
  Author() {}

  Author(String name) {
    this.name = name;
  }

  Author with(Book book) {
    books.add(book);
    book.author = this;
    return this;
  }
}
