// Days on which a migration, a test suite or an administrator works on the tables.
import { releases } from '../../../earlier-build.ts'
import { type Engine, engines, type Store, serverEngines } from '../../going-back/databases.ts'
import { whenPosting } from '../../going-back/judge.ts'
import { findingsOf } from '../../going-back/reports.ts'
import {
  afterHours,
  type Day,
  disconnected,
  each,
  expectAnswer,
  INTERRUPTED,
  linger,
  rollOver,
  type Scene,
  startWorker,
  stopped,
  when,
} from '../day.ts'

const COPY = 'INSERT INTO tranca_rebuilt SELECT * FROM tranca_numbers'
const SWAP = 'DROP TABLE tranca_numbers; ALTER TABLE tranca_rebuilt RENAME TO tranca_numbers'
const OPTIMIZE = 'OPTIMIZE TABLE tranca_numbers'
const COMPACT: Readonly<Record<Engine, string>> = {
  postgresql: 'VACUUM FULL tranca_numbers',
  mariadb: OPTIMIZE,
  mysql: OPTIMIZE,
  sqlite: 'VACUUM',
}
/** AdvPL reads the table before it writes there. If DDL begins to wait in between, MySQL ends that transaction. */
const DEADLOCK = ['database']

export const tableDays = {
  'recreate-table': {
    about: 'a migration drops tranca_numbers during a deploy, and the new program creates it',
    engines: serverEngines,
    errors: INTERRUPTED,
    release: releases.last,
    async play(scene: Scene) {
      const erp = scene.random.pick(scene.erps)
      const old = await startWorker(erp, { program: await scene.oldPrograms.of(releases.last, 'typescript') })
      await each(scene, (one) => one.query('DROP TABLE tranca_numbers').then(() => rollOver(scene, one)))
      expectAnswer(erp, 'the last release posts with the new table', await erp.post(old))
      await linger(scene)
      await old.stop()
    },
  },
  'recreate-database': {
    about: 'a test suite drops the database and creates it again, while a program runs',
    engines: serverEngines,
    errors: INTERRUPTED,
    async play(scene: Scene) {
      await afterHours(scene, () =>
        disconnected(scene, () => each(scene, (erp) => erp.archive().then(() => erp.createDatabase()))),
      )
      await each(scene, (erp) => rollOver(scene, erp))
    },
  },
  flush: {
    about: 'a test suite empties all tables, goes on, and later starts again',
    engines,
    // AdvPL reads the table's id for each draw, and its settler needs a round to write a new one.
    errors: ['noTable'],
    async play(scene: Scene<Store>) {
      const { databases, erps, random, signal } = scene
      const empty = databases.engine === 'sqlite' || random.chance(0.5) ? 'DELETE FROM' : 'TRUNCATE'
      const script = `${empty} invoice; ${empty} tranca_numbers`
      await afterHours(scene, () =>
        each(scene, (erp) => erp.archive().then(() => databases.run(script, erp.name))),
      )
      await Promise.all([whenPosting(erps, signal), linger(scene)])
      await afterHours(scene, () => stopped(scene, async () => undefined))
    },
  },
  'rebuild-table': {
    about: 'a migration copies tranca_numbers, and renames the copy',
    engines,
    errors: DEADLOCK,
    play: (scene: Scene<Store>) =>
      each(scene, async ({ name }) => scene.databases.run(await rebuilding(scene.databases, name), name)),
  },
  compact: {
    about: 'VACUUM FULL or OPTIMIZE TABLE writes the table anew',
    engines,
    errors: DEADLOCK,
    play: (scene: Scene<Store>) => each(scene, (erp) => erp.query(COMPACT[scene.databases.engine])),
  },
  'missing-right': {
    about: 'a right that the checks need is revoked; doctor must warn until it is back',
    engines: ['postgresql'],
    async play(scene: Scene) {
      const countWarned = async () => {
        const found = (await findingsOf(scene.rig)).filter(({ code }) => code === 'tableUnchecked')
        return scene.erps.filter(({ name }) => found.some(({ values }) => values.namespace === name)).length
      }
      await each(scene, (erp) => erp.query('REVOKE EXECUTE ON FUNCTION set_config FROM PUBLIC'))
      await when(
        scene,
        'doctor warns of each unchecked table',
        async () => (await countWarned()) === scene.erps.length,
        1_000,
      )
      await each(scene, (erp) => erp.query('GRANT EXECUTE ON FUNCTION set_config TO PUBLIC'))
      await when(
        scene,
        'the warnings of unchecked tables end',
        async () => (await countWarned()) === 0,
        1_000,
      )
    },
  },
} satisfies Record<string, Day>

/** Writers wait while the rows are copied. */
async function rebuilding(databases: Store, name: string): Promise<string> {
  if (databases.engine === 'postgresql')
    return `LOCK TABLE tranca_numbers; CREATE TABLE tranca_rebuilt (LIKE tranca_numbers INCLUDING ALL); ${COPY}; ${SWAP}`
  if (databases.engine === 'sqlite') {
    const [table] = await databases.query<{ sql: string }>(
      "SELECT sql FROM sqlite_master WHERE name = 'tranca_numbers'",
      name,
    )
    return `BEGIN IMMEDIATE; ${table!.sql.replace('tranca_numbers', 'tranca_rebuilt')}; ${COPY}; ${SWAP}; COMMIT`
  }
  // As pt-online-schema-change does it: a trigger copies the rows that come before the rename.
  return `CREATE TABLE tranca_rebuilt LIKE tranca_numbers; LOCK TABLES tranca_numbers WRITE, tranca_rebuilt WRITE; ${COPY};
    CREATE TRIGGER copy_row AFTER INSERT ON tranca_numbers FOR EACH ROW
      INSERT INTO tranca_rebuilt VALUES (NEW.counter, NEW.serial_no, NEW.reservation, NEW.aborted, NEW.reserved_ms);
    UNLOCK TABLES; RENAME TABLE tranca_numbers TO unused, tranca_rebuilt TO tranca_numbers; DROP TABLE unused`
}
