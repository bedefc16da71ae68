// Days on which the programs change, or meet a faulty document.

import { setTimeout as delay } from 'node:timers/promises'
import { releases } from '../../../earlier-build.ts'
import type { Driver } from '../../drivers/driver.ts'
import { nodeProgram } from '../../drivers/programs.ts'
import type { Step } from '../../drivers/protocol.ts'
import { type Store, serverEngines } from '../../going-back/databases.ts'
import { type Erp, GIVEN_UP, INSERT, SEQUENCE } from '../../going-back/erp.ts'
import {
  afterHours,
  type Day,
  driverOf,
  each,
  expectAnswer,
  Harm,
  linger,
  PATIENCE_MS,
  rollOver,
  type Scene,
  startServer,
  startWorker,
  stopped,
  when,
} from '../day.ts'

const RETRIES = 20
/** SQLite refuses its write if another connection has written since the read. */
const READ_FIRST: readonly Step[] = [['sql', 'SELECT COUNT(*) FROM invoice'], ['sleep', 50], ['draw'], INSERT]

export const programDays = {
  deploy: {
    about: 'clients of the last release and of this build post side by side',
    engines: serverEngines,
    release: releases.last,
    play: (scene: Scene) =>
      each(scene, async (erp) => {
        const running = erp.servers[0]!
        await startServer(scene, erp, { program: await scene.oldPrograms.of(releases.last, erp.client) })
        await running.stop()
        await rollOver(scene, erp)
      }),
  },
  'faulty-order': {
    about: 'a queue retries an order that violates a constraint',
    engines: serverEngines,
    play: (scene: Scene) => retryInQueue(scene, "INSERT INTO invoice VALUES ('{number}', NULL)"),
  },
  'repeated-order': {
    about: 'a queue retries an order that violates a unique key, but not by its number',
    engines: serverEngines,
    async play(scene: Scene) {
      const setUp =
        "CREATE TABLE billed (id varchar(9) PRIMARY KEY, number varchar(9) UNIQUE); INSERT INTO billed VALUES ('order', '')"
      await each(scene, ({ name }) => scene.databases.run(setUp, name))
      await retryInQueue(scene, "INSERT INTO billed VALUES ('order', '{number}')")
      await each(scene, (erp) => erp.query('DROP TABLE billed'))
    },
  },
  'repeated-line': {
    about: 'one user retries an order that names a product twice, and the invoices keep their order',
    engines: serverEngines,
    play: (scene: Scene) =>
      afterHours(scene, () =>
        each(scene, async (erp) => {
          const driver = await driverOf(scene, erp)
          const line: Step = ['sql', "INSERT INTO line VALUES ('{number}', 'bolt')"]
          await erp.query(
            'CREATE TABLE line (invoice varchar(9), product varchar(9), PRIMARY KEY (invoice, product))',
          )
          for (const tries of [2, 5, RETRIES]) {
            for (let at = 0; at < tries; at += 1)
              expectAnswer(
                erp,
                'the faulty order',
                await erp.post(driver, [['draw'], INSERT, line, line]),
                'driver',
              )
            await postInOrder(scene, erp, driver)
          }
          await erp.query('DROP TABLE line')
        }),
      ),
  },
  cron: {
    about: 'each run of a job posts one invoice and ends, and one run dies in its transaction',
    engines: serverEngines,
    play: (scene: Scene) =>
      afterHours(scene, () =>
        each(scene, async (erp) => {
          await erp.stop()
          const has = async (state: string) => (await runsOf(scene, erp)).some((run) => run.state === state)
          const crashing = await startWorker(erp)
          void erp.post(crashing, [['draw'], INSERT, ['sleep', PATIENCE_MS]])
          await when(scene, `${erp.name}: the run has a number`, () => has('reserved'))
          await crashing.kill()
          await when(scene, `${erp.name}: its session ends`, () => has('inDoubt'))
          const next = await startWorker(erp)
          await postInOrder(scene, erp, next)
          await next.stop()
          erp.start()
        }),
      ),
  },
  laptop: {
    about: 'a laptop sleeps with an open number, and wakes after its session has ended',
    engines: serverEngines,
    async play(scene: Scene) {
      const erp = scene.random.pick(scene.erps)
      const name = `laptop-${erp.name}`
      const program = nodeProgram('table', scene.rig.build)
      const laptop = await startWorker(erp, {
        program,
        env: { ERP_WORKER: name, ERP_TTL_MS: '3000', ERP_CONNECTOR: '1' },
      })
      const session = async () =>
        (await scene.rig.admin.request({ op: 'session.list' })).sessions.find(({ client }) => client === name)
      const invoice = erp.post(laptop, [['draw'], INSERT, ['sleep', 3_000]])
      await when(scene, 'the laptop has a number', async () => (await session())?.reservations === 1)
      laptop.freeze()
      await when(scene, 'the session of the laptop ends', async () => (await session()) === undefined)
      await linger(scene)
      process.kill(laptop.pid, 'SIGCONT')
      await invoice
      await when(scene, 'the laptop has a new session', session)
      expectAnswer(erp, 'the laptop posts again', await erp.post(laptop))
      await laptop.stop()
    },
  },
  'first-draw': {
    about: 'a new process of Django reads, and opens the table with its first draw',
    engines: ['sqlite'],
    play: (scene: Scene<Store>) =>
      afterHours(scene, () =>
        stopped(scene, () =>
          each(scene, async (erp) => {
            const command = await startWorker(erp, { env: { ERP_OPENS_LATE: '1' } })
            for (const at of [1, 2, 3])
              expectAnswer(erp, `invoice ${at}`, await erp.post(command, READ_FIRST))
            await command.stop()
          }),
        ),
      ),
  },
  batch: {
    about: 'each invoice of a batch reads before it draws, and the second one is rolled back',
    engines: ['sqlite'],
    play: (scene: Scene<Store>) =>
      afterHours(scene, () =>
        each(scene, async (erp) => {
          const driver = await driverOf(scene, erp)
          expectAnswer(erp, 'invoice 1', await erp.post(driver, READ_FIRST))
          expectAnswer(erp, 'invoice 2', await erp.post(driver, [...READ_FIRST, ['fail']]), GIVEN_UP)
          for (let at = 3; at <= 12; at += 1)
            expectAnswer(erp, `invoice ${at}`, await erp.post(driver, READ_FIRST))
        }),
      ),
  },
} satisfies Record<string, Day>

/** The numbers that are free or open, in ascending order. */
async function runsOf({ rig }: Scene, { name: namespace }: Erp) {
  const about = { namespace, name: SEQUENCE, scope: { company: '', branch: '' } }
  const { runs } = await rig.admin.request({ op: 'sequence.numbers', ...about })
  return runs.filter(({ state }) => state !== 'confirmed')
}

/** Posts an invoice, which must leave no smaller number behind. */
async function postInOrder(scene: Scene, erp: Erp, driver: Driver): Promise<void> {
  const answer = await erp.post(driver)
  expectAnswer(erp, 'a good order', answer)
  const number = answer.numbers![0]!
  const skipped = (await runsOf(scene, erp)).find(({ from }) => from < number)
  if (skipped)
    throw new Harm(`${erp.name}: invoice ${number} came before ${skipped.from}, which is ${skipped.state}`)
}

/** A job posts its three oldest orders side by side, and pauses. In this rhythm the faulty one gets the same number each time. */
function retryInQueue(scene: Scene, faulty: string): Promise<unknown> {
  const { signal } = scene
  return afterHours(scene, () =>
    each(scene, async (erp) => {
      const driver = await driverOf(scene, erp)
      const post = async (afterMs: number, insert: Step) => {
        await delay(afterMs, undefined, { signal })
        return erp.post(driver, [['draw'], ['sleep', 60], insert])
      }
      for (let retry = 0; retry < RETRIES; retry += 1) {
        const [first, ...others] = await Promise.all([
          post(120, ['sql', faulty]),
          post(140, INSERT),
          post(160, INSERT),
        ])
        expectAnswer(erp, 'the faulty order', first, 'driver')
        for (const answer of others) expectAnswer(erp, 'a good order', answer)
      }
    }),
  )
}
