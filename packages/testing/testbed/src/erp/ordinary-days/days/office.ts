// Days on which a PC beside the ERP's servers uses the cluster.
import type { SequenceTerms } from '@tranca/client'
import mysql from 'mysql2/promise'
import pg from 'pg'
import { type Store, serverEngines } from '../../going-back/databases.ts'
import { alarmsOf } from '../../going-back/reports.ts'
import { startClones } from '../clones.ts'
import { type Day, Harm, type Scene, when } from '../day.ts'
import { Pc } from '../pc.ts'

const GAPLESS = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const

export const officeDays = {
  rehearsal: {
    about: 'a PC uses clones of the members in an isolated network, and returns to production',
    async play(scene: Scene<Store>) {
      const pc = await Pc.open(scene)
      const orders = pc
        .connector()
        .owner('tester')
        .sequence('order', { spec: { ...GAPLESS, kind: 'fast' } })
      // Its session ends with the change of the cluster.
      const isServed = () =>
        orders.next({ signal: scene.signal }).then(
          () => true,
          () => false,
        )
      pc.plugInto(await startClones(scene))
      await when(scene, 'the clones serve the PC', isServed)
      pc.plugIntoProduction()
      await when(scene, 'production serves the PC', isServed)
    },
  },
  unplugged: {
    about: 'a PC with a third of all sessions loses its cable; the heartbeat must go on',
    async play(scene: Scene<Store>) {
      const { rig, directory } = scene
      const sessions = async () => (await rig.admin.request({ op: 'session.list' })).sessions
      const pc = await Pc.open(scene)
      pc.plugIntoProduction()
      const length = Math.ceil((await sessions()).length / 2)
      await Promise.all(Array.from({ length }, () => pc.connector({ ttlMs: 2_000 }).session()))
      pc.unplug()
      await when(scene, 'the sessions of the PC end', async () =>
        (await sessions()).every(({ namespace }) => namespace !== pc.namespace),
      )
      if (!(await alarmsOf(rig, directory)).hasHeartbeat) throw new Harm('the alarm job sends no heartbeat')
    },
  },
  abandoned: {
    about:
      'without a database, a number that may be reused is abandoned once, and then rolled back five times',
    async play(scene: Scene<Store>) {
      const pc = await Pc.open(scene)
      pc.plugIntoProduction()
      const [leaving, staying] = [pc.connector(), pc.connector()]
      const reserve = (program = staying) =>
        program.owner('clerk').sequence('receipt', { spec: GAPLESS }).reserve({ reuse: true })
      const { value } = await reserve(leaving)
      await leaving.close()
      for (let count = 0; count < 5; count += 1) await (await reserve()).rollback()
      await when(scene, `a hole: ${value} is issued again`, async () => {
        const number = await reserve()
        await number.confirm()
        return number.value === value
      })
    },
  },
  'new-counters': {
    about:
      'a company opens counters whose names resemble existing ones, and changes a prefix during a deploy',
    async play(scene: Scene<Store>) {
      const pc = await Pc.open(scene)
      pc.plugIntoProduction()
      const clerk = pc.connector().owner('clerk')
      const expect = async (
        what: string,
        terms: SequenceTerms,
        expected: string,
        end: 'confirm' | 'rollback' = 'confirm',
      ) => {
        const number = await clerk
          .sequence('note', { spec: GAPLESS, ...terms })
          .reserve()
          .catch(({ message }: Error) => Promise.reject(new Harm(`${what}: ${message}`)))
        await number[end]()
        if (number.text !== expected) throw new Harm(`${what}: expected ${expected}, got ${number.text}`)
      }
      await expect('a trial that is rolled back', { company: '1', branch: '1' }, '000001', 'rollback')
      await expect('the real branch after that trial', { company: '01', branch: '01' }, '000001')
      await expect('a table that all branches share', { company: '01', branch: '' }, '000001')
      await expect('a tenant', { company: 'abc', branch: '' }, '000001')
      await expect('a tenant whose id differs by case', { company: 'ABC', branch: '' }, '000001')
      await expect('a trial without a seed', { company: '02', branch: '' }, '000001', 'rollback')
      await expect(
        'the seed after that trial',
        { company: '02', branch: '', seedIfAbsent: '000500' },
        '000501',
      )
      const asking = (company: string, prefix: string) => ({
        company,
        branch: '',
        spec: { ...GAPLESS, prefix },
      })
      await expect('a new program before the change of the prefix', asking('01', 'A'), '000002')
      for (const prefix of ['A', 'B']) await clerk.sequence('note').define({ ...GAPLESS, prefix })
      await expect('an old program after that change', asking('03', 'A'), 'B000001')
    },
  },
  collation: {
    about: 'numbers with letters go into a Danish database, which sorts AA after Z',
    engines: serverEngines,
    async play(scene: Scene) {
      const { databases, rig, calendar, defer } = scene
      const pc = await Pc.open(scene)
      pc.plugIntoProduction()
      const { namespace } = pc
      const isPostgres = databases.engine === 'postgresql'
      const danish = isPostgres
        ? "TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'da'"
        : 'COLLATE utf8mb4_danish_ci'
      await databases.query(`CREATE DATABASE ${namespace} ${danish}`, databases.address.database)
      const access = { ...databases.address, database: namespace }
      const pool = isPostgres ? new pg.Pool(access) : mysql.createPool(access)
      defer(() => pool.end())
      const program = pc.connector()
      const numbers = await program.numbers(pool)
      const invoices = program
        .owner('clerk')
        .sequence('nf', { spec: { ...GAPLESS, digits: 'soma1', start: '9999AA' } })
      await numbers.transaction((_, draw) => draw.many(invoices, 3))
      const sinceMs = calendar.nowMs()
      const { missing } = await when(scene, 'the Danish table is checked', async () =>
        (await rig.admin.request({ op: 'sequence.databases', namespace })).databases.find(
          ({ checkedMs = 0 }) => checkedMs > sinceMs,
        ),
      )
      if (missing.length > 0)
        throw new Harm(`${databases.engine}: stored, but reported as missing: ${missing[0]!.from}`)
    },
  },
} satisfies Record<string, Day>
