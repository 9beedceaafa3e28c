package io.halcyon.clients.hibernate;

import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

@Entity
@Table(indexes = @Index(columnList = "title, published"))
class Book {
  @Id
  @GeneratedValue(strategy = GenerationType.UUID)
  @Nullable UUID id;

  String title = "";

  @Column(precision = 8, scale = 2)
  BigDecimal price = BigDecimal.ZERO;

  @Nullable LocalDate published;

  @JdbcTypeCode(SqlTypes.JSON)
  Map<String, String> detail = Map.of();

  String[] keywords = {};

  @ElementCollection Set<String> translations = new HashSet<>();

  @ManyToOne(fetch = FetchType.LAZY, optional = false)
  @JoinColumn(name = "author_id")
  @Nullable Author author;

  /// For Hibernate.
  Book() {}

  Book(String title, String price) {
    this.title = title;
    this.price = new BigDecimal(price);
  }
}
