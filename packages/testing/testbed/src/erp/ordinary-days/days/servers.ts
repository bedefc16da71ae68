// Days on which an administrator works on the database servers.
import mysql from 'mysql2/promise'
import { releases } from '../../../earlier-build.ts'
import { type OtherServer, serverEngines } from '../../going-back/databases.ts'
import { GIVEN_UP, INSERT, type Variation } from '../../going-back/erp.ts'
import { whenPosting } from '../../going-back/judge.ts'
import {
  afterHours,
  type Day,
  disconnected,
  driverOf,
  each,
  expectAnswer,
  Harm,
  INTERRUPTED,
  linger,
  rollOver,
  type Scene,
  startWorker,
  stopped,
  when,
} from '../day.ts'

// As docs/numbers-table.md has them.
const MOVED = "DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema')"
const ANY_SERVER = "INSERT INTO tranca_numbers VALUES ('#server', '*', 0, 0, 0)"
const REFUSALS = 12

export const serverDays = {
  dump: {
    about: 'a dump is made under load, and a backup locks the tables for three seconds',
    engines: serverEngines,
    async play(scene: Scene) {
      const { databases } = scene
      await databases.backUp()
      const lock =
        databases.engine === 'postgresql'
          ? 'LOCK TABLE tranca_numbers, invoice IN SHARE MODE; SELECT pg_sleep(3)'
          : 'FLUSH TABLES WITH READ LOCK; DO SLEEP(3)'
      await each(scene, ({ name }) => databases.run(lock, name))
    },
  },
  reload: {
    about: 'after hours, a dump is made and loaded again, while the programs run',
    engines: serverEngines,
    errors: INTERRUPTED,
    play: (scene: Scene) =>
      afterHours(scene, async () => {
        const restore = await scene.databases.backUp()
        // The dump lacks the marks of this time, but no invoice.
        await linger(scene)
        await disconnected(scene, restore)
      }),
  },
  'test-copy': {
    about: 'a program with the settings of production starts on a copy, and must be refused',
    engines: serverEngines,
    play: (scene: Scene) =>
      each(scene, async (erp) => {
        const copy = `${erp.name}_copy`
        await scene.databases.copy(erp.name, copy)
        const program = erp.spawn({ env: { ERP_DATABASE: copy } })
        expectAnswer(erp, 'a program on the copy', await program.started, 'databaseCopied')
        await program.stop()
      }),
  },
  'empty-database': {
    about: 'a program with the settings of production starts on an empty database, and must get no number',
    engines: serverEngines,
    play: (scene: Scene) =>
      each(scene, async (erp) => {
        const name = `${erp.name}_empty`
        await Promise.all([scene.databases.create(name), whenPosting([erp], scene.signal)])
        const program = await startWorker(erp, { env: { ERP_DATABASE: name } })
        expectAnswer(erp, 'a draw in the empty database', await erp.post(program, [['draw']]), 'invalid')
        await program.stop()
      }),
  },
  'new-container': {
    about: 'an empty server replaces the database, while idle workers of the old one still run',
    engines: serverEngines,
    async play(scene: Scene) {
      const workers = await each(scene, (erp) => startWorker(erp))
      const replace = async () => {
        await each(scene, (erp) => erp.archive())
        await (await scene.databases.replaceServer()).close()
        for (const erp of scene.erps) await erp.createDatabase()
      }
      await afterHours(scene, () => stopped(scene, replace))
      await whenPosting(scene.erps, scene.signal)
      await Promise.all(workers.map((worker) => worker.stop()))
    },
  },
  replica: {
    about: 'a program with all rights opens a replica, which later lags',
    engines: serverEngines,
    async play(scene: Scene) {
      const standby = await scene.databases.openStandby()
      const { port, user } = standby.server.address
      const env = { ERP_WORKER: 'report', ERP_PORT: String(port), ERP_USER: user }
      const mustBeUnchanged = async () => {
        if (await standby.hasOwnWrites())
          throw new Harm(`${scene.databases.engine}: a program has written on the replica`)
      }
      const reports = scene.erps.map((erp) => erp.spawn({ env }))
      // They may open, or be refused.
      await Promise.all(reports.map(({ started }) => started))
      await mustBeUnchanged()
      await standby.catchUp()
      await standby.cutOff()
      await linger(scene)
      await Promise.all(reports.map((report) => report.stop()))
      await mustBeUnchanged()
      await standby.server.close()
    },
  },
  'read-only': {
    about: 'the database is read-only for a while, and users go on trying',
    engines: serverEngines,
    errors: INTERRUPTED,
    async play(scene: Scene) {
      await refuseWrites(scene)
      await scene.databases.setReadOnly(false)
    },
  },
  'planned-switchover': {
    about: 'the primary becomes read-only, the programs stop, and start on the promoted standby',
    engines: serverEngines,
    errors: INTERRUPTED,
    async play(scene: Scene) {
      const standby = await scene.databases.openStandby()
      await refuseWrites(scene)
      await stopped(scene, () => standby.promote())
    },
  },
  'proxy-switchover': {
    about: 'a proxy lets the transactions end, and leads the running programs to the promoted standby',
    engines: serverEngines,
    errors: INTERRUPTED,
    async play(scene: Scene) {
      const standby = await scene.databases.openStandby()
      await afterHours(scene, () => disconnected(scene, () => standby.promote()))
    },
  },
  reconnect: {
    about: 'a proxy restarts, and all connections to the database break',
    engines: serverEngines,
    errors: INTERRUPTED,
    play: (scene: Scene) => each(scene, async (erp) => erp.reconnect()),
  },
  move: {
    about: 'a dump moves the database, and idle workers stay on the old server',
    engines: serverEngines,
    release: releases.last,
    async play(scene: Scene) {
      const { databases, erps, random, signal } = scene
      const program = await scene.oldPrograms.of(releases.last, 'typescript')
      const workers = await Promise.all([
        ...erps.map((erp) => startWorker(erp, on(databases))),
        startWorker(random.pick(erps), { ...on(databases), program }),
      ])
      const move = async () => {
        const restore = await databases.backUp()
        const old = await databases.replaceServer()
        scene.defer(() => old.close())
        await restore()
        await each(scene, (erp) => erp.query(MOVED))
      }
      await afterHours(scene, () => stopped(scene, move))
      await whenPosting(erps, signal)
      // In the night only the workers run.
      await stopped(scene, () => linger(scene))
      await whenPosting(erps, signal)
      await Promise.all(workers.map((worker) => worker.stop()))
    },
  },
  'pg-upgrade': {
    about: 'pg_upgrade gives the server a new system identifier',
    engines: ['postgresql'],
    play: (scene: Scene) => afterHours(scene, () => stopped(scene, () => scene.databases.upgrade!())),
  },
  'cut-over': {
    about: 'a proxy leads the running programs to a logical subscriber, whose subscription is dropped later',
    engines: ['postgresql'],
    errors: INTERRUPTED,
    async play(scene: Scene) {
      const unsubscribe = await afterHours(scene, () => disconnected(scene, () => scene.databases.cutOver!()))
      await whenPosting(scene.erps, scene.signal)
      await each(scene, async (erp) => {
        const answer = await erp.post(await driverOf(scene, erp), [['draw'], INSERT, ['fail']])
        expectAnswer(erp, 'a rollback', answer, GIVEN_UP)
        const isUsed = () => erp.commits.some(({ number }) => number === answer.numbers![0])
        await when(scene, `${erp.name}: the number of a rollback is used again`, isUsed)
        await rollOver(scene, erp)
      })
      await unsubscribe()
    },
  },
  'group-replication': {
    about: 'a dump locks a table on the second of two primaries, so its reads lag',
    engines: ['mysql'],
    async play(scene: Scene) {
      const { databases, erps, signal } = scene
      await each(scene, (erp) => erp.query(ANY_SERVER))
      const second = await afterHours(scene, () => databases.openSecondPrimary!())
      const workers = await each(scene, (erp) => startWorker(erp, on(second)))
      // Until the first server has answered again, the cluster cannot tell a lagging second one from a failover with a loss.
      await each(scene, ({ name: namespace }) =>
        when(scene, `${namespace}: the first server is checked again`, async () => {
          const { databases: tables } = await scene.rig.admin.request({ op: 'sequence.databases', namespace })
          return tables.every(({ checkedBy }) => checkedBy?.client !== 'worker')
        }),
      )
      const locker = await mysql.createConnection(second.address)
      scene.defer(() => locker.destroy())
      await locker.query(`LOCK TABLES ${erps.map(({ name }) => `${name}.invoice READ`).join()}`)
      await whenPosting(erps, signal)
      // Now only the workers check.
      await stopped(scene, () => linger(scene))
      await locker.end()
      await whenPosting(erps, signal)
      await Promise.all(workers.map((worker) => worker.stop()))
      await afterHours(scene, () => second.close())
      await each(scene, (erp) =>
        erp.query("DELETE FROM tranca_numbers WHERE counter = '#server' AND serial_no = '*'"),
      )
    },
  },
} satisfies Record<string, Day>

/** For a program that stays on this server. */
function on({ address }: Pick<OtherServer, 'address'>): Variation {
  return { env: { ERP_PORT: String(address.port) } }
}

/** Makes the primary read-only under load, and waits until it has refused many invoices. */
async function refuseWrites(scene: Scene): Promise<void> {
  await scene.databases.setReadOnly(true)
  await each(scene, ({ name, broken }) => {
    const wanted = broken.length + REFUSALS
    return when(scene, `${name}: invoices are refused`, () => broken.length >= wanted)
  })
}
