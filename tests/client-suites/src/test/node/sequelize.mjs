// Sequelize: sync of models, associations, transactions, its description of tables.
import assert from 'node:assert/strict';
import { DataTypes, Op, Sequelize } from 'sequelize';
import { covered } from './covered.mjs';

const sequelize = new Sequelize({
  dialect: 'postgres',
  host: process.env.PGHOST,
  port: process.env.PGPORT,
  username: process.env.PGUSER,
  database: process.env.PGDATABASE,
  logging: false,
  schema: 'sequelize_suite',
  pool: { max: 2 },
});
const User = sequelize.define('User', {
  name: { type: DataTypes.STRING(40), allowNull: false, unique: true },
  mood: { type: DataTypes.ENUM('sad', 'glad'), defaultValue: 'glad' },
  detail: DataTypes.JSONB,
  tags: DataTypes.ARRAY(DataTypes.TEXT),
});
const Task = sequelize.define(
  'Task',
  { title: { type: DataTypes.STRING, comment: 'what to do' }, due: DataTypes.DATEONLY },
  { indexes: [{ fields: ['title', 'due'] }] },
);
User.hasMany(Task, { foreignKey: { allowNull: false }, onDelete: 'CASCADE' });
Task.belongsTo(User);
try {
  await sequelize.query('drop schema if exists sequelize_suite cascade');
  await sequelize.createSchema('sequelize_suite');
  await sequelize.sync();
  await sequelize.sync({ alter: true });
  const described = await sequelize
    .getQueryInterface()
    .describeTable({ tableName: 'Users', schema: 'sequelize_suite' });
  assert.equal(described.id.primaryKey, true);
  assert.equal(described.name.type, 'CHARACTER VARYING(40)');
  assert.deepEqual(described.mood.special, ['sad', 'glad']);

  const ada = await User.create({ name: 'Ada', detail: { a: { b: 1 } }, tags: ['x'] });
  await ada.createTask({ title: 'one', due: '2026-01-02' });
  await Task.bulkCreate([{ title: 'two', UserId: ada.id }, { title: 'three', UserId: ada.id }]);
  const found = await User.findOne({
    where: { 'detail.a.b': 1, tags: { [Op.contains]: ['x'] } },
    include: { model: Task, where: { title: { [Op.iLike]: 'T%' } } },
    order: [[Task, 'title', 'DESC']],
  });
  assert.deepEqual(found.Tasks.map((task) => task.title), ['two', 'three']);
  const page = await Task.findAndCountAll({ limit: 2, offset: 1, order: ['id'] });
  assert.equal(page.count, 3);
  assert.equal(page.rows.length, 2);
  const [, created] = await User.findOrCreate({ where: { name: 'Ada' } });
  assert.equal(created, false);
  await User.upsert({ id: ada.id, name: 'Ada', mood: 'sad' });
  assert.equal((await ada.reload()).mood, 'sad');

  await assert.rejects(
    sequelize.transaction(async (transaction) => {
      await Task.findAll({ lock: transaction.LOCK.UPDATE, transaction });
      await Task.destroy({ where: {}, transaction });
      throw new Error('no');
    }),
    { message: 'no' },
  );
  await assert.rejects(User.create({ name: 'Ada' }), { name: 'SequelizeUniqueConstraintError' });
  await ada.destroy();
  assert.equal(await Task.count(), 0);
} finally {
  await sequelize.close();
}
covered('sequelize', 'sync, alter, describeTable, enums, associations, paging, upsert, transactions');
