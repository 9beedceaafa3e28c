"""Django: its own applications migrated, models, queries as its administration makes them."""
import os
import sys
import types

import django
from django.conf import settings

settings.configure(
    DATABASES={
        "default": {
            "ENGINE": "django.db.backends.postgresql",
            "NAME": os.environ["PGDATABASE"],
            "USER": os.environ["PGUSER"],
            "HOST": os.environ["PGHOST"],
            "PORT": os.environ["PGPORT"],
            "OPTIONS": {"options": "-c search_path=django_suite"},
        }
    },
    INSTALLED_APPS=[
        "django.contrib.admin",
        "django.contrib.auth",
        "django.contrib.contenttypes",
        "django.contrib.messages",
        "django.contrib.sessions",
        "library",
    ],
    DEFAULT_AUTO_FIELD="django.db.models.BigAutoField",
    SECRET_KEY="only for this test",
    USE_TZ=True,
)
library = types.ModuleType("library")
library.__path__ = []
library.__file__ = __file__
sys.modules["library"] = library
django.setup()

from django.contrib.auth.models import Permission, User  # noqa: E402
from django.contrib.contenttypes.models import ContentType  # noqa: E402
from django.contrib.postgres.constraints import ExclusionConstraint  # noqa: E402
from django.contrib.postgres.fields import IntegerRangeField  # noqa: E402
from django.core.management import call_command  # noqa: E402
from django.db import IntegrityError, connection, models, transaction  # noqa: E402
from django.db.models import Avg, Count, F, Q  # noqa: E402
from django.db.models.functions import TruncMonth  # noqa: E402
from django.utils import timezone  # noqa: E402


class Author(models.Model):
    name = models.CharField(max_length=40, unique=True)
    made = models.DateTimeField(default=timezone.now)

    class Meta:
        app_label = "library"


class Book(models.Model):
    author = models.ForeignKey(Author, on_delete=models.CASCADE, related_name="books")
    title = models.CharField(max_length=80, db_index=True)
    price = models.DecimalField(max_digits=8, decimal_places=2, default=0)
    detail = models.JSONField(null=True)
    readers = models.ManyToManyField(User)

    class Meta:
        app_label = "library"
        constraints = [models.CheckConstraint(check=Q(price__gte=0), name="book_price")]


with connection.cursor() as cursor:
    cursor.execute("drop schema if exists django_suite cascade")
    cursor.execute("create schema django_suite")
call_command("migrate", verbosity=0)
call_command("migrate", verbosity=0)
with connection.schema_editor() as editor:
    editor.create_model(Author)
    editor.create_model(Book)
with connection.schema_editor() as editor:
    longer = models.CharField(max_length=120, null=True)
    longer.set_attributes_from_name("title")
    editor.alter_field(Book, Book._meta.get_field("title"), longer)
    note = models.TextField(default="none")
    note.set_attributes_from_name("note")
    editor.add_field(Book, note)
    editor.remove_field(Book, note)

with connection.cursor() as cursor:
    found = connection.introspection.get_constraints(cursor, "library_book")
    assert found["book_price"]["check"]
    relations = connection.introspection.get_relations(cursor, "library_book")
    assert relations == {"author_id": ("id", "library_author")}, relations
    described = connection.introspection.get_table_description(cursor, "library_book")
    assert "detail" in [column.name for column in described]

reader = User.objects.create_user("reader", "reader@example.org", "secret")
reader.user_permissions.set(Permission.objects.filter(codename__startswith="add_"))
assert User.objects.get(pk=reader.pk).has_perm("auth.add_user")
ada = Author.objects.create(name="Ada")
Book.objects.bulk_create(Book(author=ada, title=f"Book {i}", price=i, detail={"n": i}) for i in range(20))
ada.books.first().readers.add(reader)
# A list of the administration: searched, filtered, counted, paged.
page = Book.objects.select_related("author").filter(Q(title__icontains="book 1") | Q(author__name="x"))
assert page.count() == 11 and len(page.order_by("-price", "-id")[5:10]) == 5
assert Book.objects.filter(detail__n__gte=18).count() == 2
assert Author.objects.annotate(n=Count("books"), mean=Avg("books__price")).get().n == 20
assert list(Author.objects.dates("made", "year")) != []
months = Author.objects.annotate(month=TruncMonth("made")).values("month").annotate(n=Count("id"))
assert months.get()["n"] == 1
assert Author.objects.prefetch_related("books__readers").get().books.count() == 20
assert Book.objects.filter(price__gt=10).update(price=F("price") + 1) == 9
with transaction.atomic():
    assert Book.objects.select_for_update().filter(author=ada)[0].author_id == ada.id
    try:
        with transaction.atomic():
            Author.objects.create(name="Ada")
        raise AssertionError("a duplicate was taken")
    except IntegrityError:
        pass
    assert Author.objects.update_or_create(name="Ada", defaults={"made": timezone.now()})[1] is False


class Loan(models.Model):
    copy = models.IntegerField()
    days = IntegerRangeField()

    class Meta:
        app_label = "library"
        constraints = [ExclusionConstraint(name="one_reader", expressions=[("days", "&&"), ("copy", "=")])]


with connection.schema_editor() as editor:
    editor.create_model(Loan)
Loan.objects.bulk_create([Loan(copy=1, days=(1, 5)), Loan(copy=1, days=(4, 9)), Loan(copy=2, days=(4, 9))], ignore_conflicts=True)
assert [loan.days.upper for loan in Loan.objects.filter(days__overlap=(4, 6)).order_by("copy")] == [5, 9]
ada.delete()
assert Book.objects.count() == 0 and ContentType.objects.count() > 4
call_command("flush", interactive=False, verbosity=0)
assert User.objects.count() == 0
call_command("inspectdb", "library_book", stdout=open(os.devnull, "w"))

# As `manage.py test` does it: in a database of its own, which has only the schema public.
connection.settings_dict["OPTIONS"] = {}
connection.creation.create_test_db(verbosity=0, autoclobber=True, serialize=False)
User.objects.create(username="only in the test")
connection.creation.destroy_test_db(os.environ["PGDATABASE"], verbosity=0)
connection.close()
print(f"covered: Django {django.get_version()}: test databases, migrate, schema editor, introspection, ORM, paging, aggregates, ranges, locks, flush, inspectdb")
