# Active Record, of Rails: migrations, the schema's dump, models, validations, fixtures.
require "active_record"
require "stringio"

def same(got, wanted)
  raise "#{got.inspect} instead of #{wanted.inspect}" unless got == wanted
end

ActiveRecord::Migration.verbose = false
ActiveRecord::Base.establish_connection(
  adapter: "postgresql", database: ENV["PGDATABASE"], schema_search_path: "active_record_suite"
)
connection = ActiveRecord::Base.connection
connection.execute("drop schema if exists active_record_suite cascade; create schema active_record_suite")

class CreateLibrary < ActiveRecord::Migration[6.1]
  def change
    create_table :writers do |t|
      t.string :email, index: { unique: true }
      t.integer :books_count, default: 0
      t.integer :lock_version
      t.timestamps
    end
    create_table :books, id: :uuid do |t|
      t.references :writer, foreign_key: true
      t.decimal :price, precision: 8, scale: 2
      t.boolean :sold, default: false
      t.jsonb :meta, default: {}
      t.string :tags, array: true, default: []
      t.interval :length
      t.check_constraint "price >= 0", name: "priced"
    end
  end
end

class Writer < ActiveRecord::Base
  has_many :books, dependent: :destroy
  validates :email, uniqueness: { case_sensitive: false }
end

class Book < ActiveRecord::Base
  attribute :length, :interval
  belongs_to :writer, counter_cache: true
end

migrations = [CreateLibrary.new("CreateLibrary", 1)]
ActiveRecord::Migrator.new(:up, migrations, ActiveRecord::SchemaMigration).migrate
same Book.new.slice(:sold, :meta, :tags).values, [false, {}, []]

writer = Writer.create!(email: "a@x.org")
writer.books.create!(price: 1.5, meta: { a: [1] }, tags: %w[x y], length: 1.day + 90.minutes)
same writer.reload.books_count, 1
same Book.where("meta @> ?", { a: [1] }.to_json).pick(:price, :length), [1.5, 1.day + 90.minutes]
same Writer.new(email: "A@X.org").valid?, false

now = { created_at: Time.now, updated_at: Time.now }
Writer.upsert_all([{ email: "a@x.org", **now }, { email: "b@x.org", **now }], unique_by: :email)
same Writer.left_joins(:books).group(:email).count("books.id"), { "a@x.org" => 1, "b@x.org" => 0 }
writer.with_lock do
  Writer.transaction(requires_new: true) do
    Book.delete_all
    raise ActiveRecord::Rollback
  end
  same Book.count, 1
end

# Fixtures come in any order: children first here.
fixtures = { "books" => [{ "writer_id" => 77 }], "writers" => [{ "id" => 77, **now.stringify_keys }] }
connection.insert_fixtures_set(fixtures, %w[writers books])
connection.reset_pk_sequence!("writers")
same Writer.create!(email: "c@x.org").id, 78
begin
  Book.insert_all([{ writer_id: 5 }])
  raise "the foreign key is still switched off"
rescue ActiveRecord::InvalidForeignKey
  same Book.count, 1
end

dump = ActiveRecord::SchemaDumper.dump(connection, StringIO.new).string
['t.boolean "sold", default: false', 'add_foreign_key "books", "writers"', "unique: true", "t.check_constraint"]
  .each { |line| same dump.include?(line) && line, line }
connection.truncate_tables("books", "writers")
ActiveRecord::Migrator.new(:down, migrations, ActiveRecord::SchemaMigration, 0).migrate
same connection.table_exists?(:books), false

# db:create, db:test:prepare and db:drop
tasks = ActiveRecord::Tasks::DatabaseTasks
own = { "adapter" => "postgresql", "database" => "active_record_test" }
2.times do
  tasks.purge(own)
  same ActiveRecord::Base.connection.tables, []
  ActiveRecord::Base.connection.create_table(:left_over)
end
tasks.drop(own)
begin
  ActiveRecord::Base.establish_connection(own).connection
  raise "the database is still there"
rescue ActiveRecord::NoDatabaseError
  nil
end
puts "covered: Active Record #{ActiveRecord::VERSION::STRING}: databases, migrations, schema dump, models, validations, upserts, locks, fixtures"
