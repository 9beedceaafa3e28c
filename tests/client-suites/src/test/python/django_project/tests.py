"""Every class takes the same unique name, which works only in databases of their own."""
from django.contrib.auth.models import Permission, User
from django.contrib.contenttypes.models import ContentType
from django.db import IntegrityError, connection, transaction
from django.test import TestCase, TransactionTestCase


class InACopy:
    def test_it_is_a_copy(self):
        with connection.cursor() as cursor:
            cursor.execute("select current_database()")
            self.assertRegex(cursor.fetchone()[0], r"^test_.*_[123]$")

    def test_migrated_rows_and_their_sequences(self):
        last = Permission.objects.latest("id")
        added = Permission.objects.create(codename="new", content_type=ContentType.objects.get_for_model(User))
        self.assertGreater(added.id, last.id)

    def test_constraints(self):
        User.objects.create(username="taken")
        with self.assertRaises(IntegrityError), transaction.atomic():
            User.objects.create(username="taken")


class First(InACopy, TestCase):
    pass


class Second(InACopy, TestCase):
    pass


class Committing(InACopy, TransactionTestCase):
    pass
