"""SQLAlchemy: tables made and read back, sessions with relations, upserts, locks."""
import datetime
import enum
import warnings

import sqlalchemy as sa
from sqlalchemy import orm
from sqlalchemy.dialects import postgresql as pg

SCHEMA = "sqlalchemy_suite"
Model = orm.declarative_base(metadata=sa.MetaData(schema=SCHEMA))


class Rank(enum.Enum):
    new = 1
    known = 2


class Author(Model):
    __tablename__ = "author"
    __table_args__ = (sa.CheckConstraint("length(name) > 1", name="author_name_long"),)
    id = sa.Column(sa.Integer, primary_key=True)
    name = sa.Column(sa.String(40), nullable=False, unique=True, comment="as printed")
    rank = sa.Column(sa.Enum(Rank, name="rank", inherit_schema=True), default=Rank.new)
    made = sa.Column(sa.DateTime(timezone=True), server_default=sa.func.now())
    books = orm.relationship("Book", back_populates="author", cascade="all, delete-orphan")


class Book(Model):
    __tablename__ = "book"
    id = sa.Column(pg.UUID(as_uuid=True), primary_key=True, server_default=sa.text("gen_random_uuid()"))
    title = sa.Column(sa.Text, index=True)
    price = sa.Column(sa.Numeric(8, 2), server_default="0")
    tags = sa.Column(pg.ARRAY(sa.Text))
    detail = sa.Column(pg.JSONB)
    author_id = sa.Column(sa.ForeignKey(Author.id, ondelete="CASCADE"), nullable=False)
    author = orm.relationship(Author, back_populates="books")


engine = sa.create_engine("postgresql+psycopg2://")
with engine.begin() as connection:
    connection.execute(sa.text(f"drop schema if exists {SCHEMA} cascade"))
    connection.execute(sa.text(f"create schema {SCHEMA}"))
Model.metadata.create_all(engine)
Model.metadata.create_all(engine)

inspector = sa.inspect(engine)
assert sorted(inspector.get_table_names(SCHEMA)) == ["author", "book"]
columns = {column["name"]: column for column in inspector.get_columns("author", SCHEMA)}
assert columns["name"]["type"].length == 40 and columns["name"]["comment"] == "as printed"
assert columns["rank"]["type"].enums == ["new", "known"], columns["rank"]
assert inspector.get_pk_constraint("author", SCHEMA) == {
    "constrained_columns": ["id"],
    "name": "author_pkey",
}
assert [index["column_names"] for index in inspector.get_indexes("book", SCHEMA)] == [["title"]]
assert inspector.get_unique_constraints("author", SCHEMA)[0]["column_names"] == ["name"]
assert inspector.get_check_constraints("author", SCHEMA)[0]["name"] == "author_name_long"
key = inspector.get_foreign_keys("book", SCHEMA)[0]
assert key["referred_table"] == "author" and key["options"] == {"ondelete": "CASCADE"}, key
assert [e["name"] for e in inspector.get_enums(SCHEMA)] == ["rank"]
with warnings.catch_warnings():
    warnings.simplefilter("error")
    reflected = sa.MetaData(schema=SCHEMA)
    reflected.reflect(engine)
assert isinstance(reflected.tables[f"{SCHEMA}.book"].c.detail.type, pg.JSONB)

with orm.Session(engine) as session:
    ada = Author(name="Ada", books=[Book(title="One", tags=["a"], detail={"p": 3}), Book(title="Two")])
    session.add(ada)
    session.commit()
    assert isinstance(ada.made, datetime.datetime) and ada.rank is Rank.new
    found = session.scalars(
        sa.select(Book).join(Author).where(Author.rank == Rank.new, Book.tags.contains(["a"]))
    ).one()
    assert found.detail == {"p": 3} and found.author is ada
    pages = sa.select(Book.title).order_by(Book.title.desc()).limit(1).offset(1)
    assert session.scalars(pages).all() == ["One"]
    loaded = session.execute(
        sa.select(Author).options(orm.selectinload(Author.books)).with_for_update()
    ).scalar_one()
    loaded.books.pop(0)
    with session.begin_nested():
        loaded.rank = Rank.known
    session.commit()
    assert session.scalar(sa.select(sa.func.count()).select_from(Book)) == 1
    upsert = pg.insert(Author).values(name="Ada", rank=Rank.new)
    upsert = upsert.on_conflict_do_update(index_elements=["name"], set_={"rank": upsert.excluded.rank})
    assert session.execute(upsert.returning(Author.id)).scalar_one() == ada.id
    session.commit()
    session.delete(ada)
    session.commit()
    assert session.scalar(sa.select(sa.func.count()).select_from(Book)) == 0
Model.metadata.drop_all(engine)
engine.dispose()
print(f"covered: SQLAlchemy {sa.__version__}: create_all, drop_all, reflection, enums, sessions with relations, upsert, locks")
