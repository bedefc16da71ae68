// Days on which a period ends. Each has a member of its own, because the certificates of the company would not outlive its leaps.
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as client from '@tranca/client'
import { systemClock } from '@tranca/client/internal'
import pg from 'pg'
import { buildRelease, clientOf, releases } from '../../../earlier-build.ts'
import { plain, Rig } from '../../../rig.ts'
import { trancaEnd } from '../../../tranca-command.ts'
import { Calendar } from '../../going-back/calendar.ts'
import type { Finding } from '../../going-back/reports.ts'
import { type Day, Harm, type Scene } from '../day.ts'

const HOUR_MS = 3_600_000
const SEED = '03046'
/** More than one request carries. */
const RUN_SIZE = 600
const FORM = { kind: 'gapless', digits: 'decimal', width: 5, start: '00001', utcOffsetMinutes: 0 } as const

export const calendarDays = { 'month-end': endOf('month'), 'year-end': endOf('year') }

function endOf(reset: 'month' | 'year'): Day {
  return {
    about: `the ${reset} ends in a billing run, old and new clients send their seeds, and a hole is declared late`,
    engines: ['postgresql'],
    release: releases.last,
    play: (scene: Scene) => passMidnight(scene, reset),
  }
}

async function passMidnight(scene: Scene, reset: 'month' | 'year'): Promise<void> {
  const { rig, goTo, doctor, connect, pool } = await openOffice(scene)
  const harm: string[] = []
  const expect = (what: string, found: unknown, expected: unknown) => {
    if (found !== expected) harm.push(`${what}: expected ${expected}, got ${found}`)
  }
  // Next year's ends lie ahead, whatever today's date is.
  const midnightMs = Date.UTC(new Date().getUTCFullYear() + 1, reset === 'year' ? 12 : 2)
  await goTo(midnightMs - HOUR_MS)
  const spec = { ...FORM, reset }
  const sessions = {
    old: await connect(await buildRelease(releases.last)),
    new: await connect(scene.rig.build),
  }
  const post = async (expected: string, largest: string) => {
    for (const [company, session] of Object.entries(sessions)) {
      for (const [branch, seedIfAbsent] of Object.entries({ constant: SEED, computed: largest })) {
        const number = await session
          .owner('clerk')
          .sequence('nf', { spec, company, branch, seedIfAbsent })
          .reserve()
        await number.confirm()
        expect(`the ${company} client with a ${branch} seed`, number.value, expected)
      }
    }
  }
  await post('03047', SEED)
  const receipts = sessions.old.owner('clerk').sequence('receipt', { spec: FORM })
  const hole = await receipts.reserve()
  await (await receipts.reserve()).confirm()
  await hole.rollback()
  await rig.tranca('sequence', 'configure', 'receipt', '--declare-gaps', 'yes', '-n', sessions.old.namespace)

  const bills = sessions.new.owner('billing').sequence('bill', { spec })
  const reserve = bills.reserveUpTo.bind(bills)
  bills.reserveUpTo = (...asked) => reserve(...asked).finally(() => goTo(midnightMs))
  const run = await (await sessions.new.numbers(pool)).transaction((_, draw) => draw.many(bills, RUN_SIZE))
  expect('the periods of one billing run', new Set(run.map(({ period }) => period)).size, 1)
  await post('00001', '03047')

  await goTo(midnightMs + 11 * 24 * HOUR_MS)
  await receipts.gap(hole.value, hole.value, 'not used in its month')
  const codes = (await doctor()).map(({ code }) => code)
  expect('on the 12th, doctor calls the gap overdue', codes.includes('gapsOverdue'), true)
  for (const code of ['periodBeganLate', 'startIgnored']) expect(code, codes.includes(code), false)
  if (harm.length > 0) throw new Harm(harm.join('; '))
}

async function openOffice({ directory, signal, defer, databases, random, rig: { build } }: Scene) {
  const folder = mkdtempSync(join(directory, 'calendar-'))
  const calendar = new Calendar(folder, true)
  const rig = await Rig.open(folder, signal, {
    ...plain,
    build,
    members: 1,
    hosts: calendar.rigOptions.hosts!.slice(0, 1),
  })
  defer(() => rig.close())
  const namespace = `office_${random.below(2 ** 31)}`
  await databases.query(`CREATE DATABASE ${namespace}`, databases.address.database)
  const pool = new pg.Pool({ ...databases.address, database: namespace })
  defer(() => pool.end())
  return {
    rig,
    pool,
    goTo: (wallMs: number) => calendar.skip(Math.max(0, wallMs - calendar.nowMs()), rig, signal),
    async doctor(): Promise<Finding[]> {
      const cluster = { addresses: rig.addresses, tls: undefined, build, now: () => calendar.nowMs() }
      return JSON.parse((await trancaEnd(['doctor', '-o', 'json'], cluster)).stdout).findings
    },
    /** @param checkout whose client connects; undefined: this one's */
    async connect(checkout: string | undefined): Promise<client.Session> {
      const library: typeof client =
        checkout === undefined ? client : await import(pathToFileURL(clientOf(checkout)).href)
      // The client keeps its marks for each clock, so the company's cluster does not get them.
      const session = await library.connect({
        addresses: rig.addresses,
        namespace,
        clock: { ...systemClock },
      })
      defer(() => session.close())
      return session
    },
  }
}
