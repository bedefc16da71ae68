/** The act in which nothing may fail in silence: faults from a seed, and the ERPs' records as the judge. */
import { createHash } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { type Fault, faults } from './fault-list.ts'
import { members, type Site } from './site.ts'

export interface AlarmOptions {
  readonly seed: number
  /** The names of the faults of each round. */
  readonly rounds: readonly (readonly string[])[]
  /** The drill starts the alarm jobs itself, and alarms do not wait. Without it, timers and settings are as installed. */
  readonly isHurried: boolean
}

/** After this time without an invoice, `doctor` must not end with 0. */
const MINUTE_MS = 60_000
/** A shorter silence may be a change of the leader. */
const OUTAGE_MS = 8_000
/** With the installed timers: the time between two signs of life, with some slack; and the longest wait for a mail. */
const SIGN_MS = 70_000
const MAIL_MS = 210_000

/** One or two faults for each round. No fault comes again before all have come. */
export function drawRounds(seed: number, count: number): string[][] {
  const lot = (what: string) => createHash('sha256').update(`${seed} ${what}`).digest().readUInt32BE()
  let deck: string[] = []
  return Array.from({ length: count }, (_, round) => {
    if (deck.length === 0)
      deck = Object.keys(faults).sort((a, b) => lot(`${round} ${a}`) - lot(`${round} ${b}`))
    const first = deck[0]!
    const second = deck.find((name) => faults[name]!.group !== faults[first]!.group)
    const drawn = second === undefined || lot(`${round}`) % 3 === 0 ? [first] : [first, second]
    deck = deck.filter((name) => !drawn.includes(name))
    return drawn
  })
}

/** A round that fails is repaired, and the next one is played all the same. */
export async function playAlarms(site: Site, { isHurried, rounds, seed }: AlarmOptions): Promise<string> {
  const failed: string[] = []
  await expectCalm(site, isHurried, MAIL_MS)
  for (const names of rounds) {
    if (!(await playRound(site, names, isHurried))) failed.push(names.join(','))
    await site.untilHealthy()
    // This sends what is solved.
    await runJobs(site)
    if (!isHurried || names !== rounds.at(-1)) await expectCalm(site, isHurried, SIGN_MS)
  }
  if (failed.length > 0) throw new Error(`seed ${seed}: in silence: ${failed.join('; ')}`)
  return `seed ${seed}`
}

async function playRound(site: Site, names: readonly string[], isHurried: boolean): Promise<boolean> {
  const chosen = Object.keys(faults).flatMap((name) => (names.includes(name) ? [faults[name]!] : []))
  const roles = await site.leaders()
  const edit = (line: string) =>
    Promise.all(members.map((name) => site.machines.succeed(name, `sed -i '${line}' /etc/tranca/alarm.yml`)))
  let hasHeld = false
  await site.withoutMajority(async () => {
    if (isHurried) await edit('s/^afterMinutes: /afterMinutes: 0 #/')
    const newAlarms = alarmsFromNow(site)
    const repairs = []
    for (const fault of chosen) repairs.unshift(await fault.begin(site, roles))
    const verdict = await judge(site, chosen, { newAlarms, isHurried })
    hasHeld = verdict.hasHeld
    // Before the repair, which may fail.
    console.log(`  ${hasHeld ? 'ok    ' : 'not ok'} ${names.join(',')}: ${verdict.text}`)
    for (const repair of repairs) await repair()
    if (isHurried) await edit('s/^afterMinutes: 0 #/afterMinutes: /')
  })
  // The jobs try again what has failed, and `doctor` is BAD until then.
  await runJobs(site)
  return hasHeld
}

interface Verdict {
  readonly hasHeld: boolean
  readonly text: string
}

/** Watches until alarm and `doctor` have spoken, or until it is clear that they need not, or that they are too late. */
async function judge(
  site: Site,
  chosen: readonly Fault[],
  { newAlarms, isHurried }: { newAlarms(): string[]; readonly isHurried: boolean },
): Promise<Verdict> {
  const { erps, outside } = site
  const expects = (what: Fault['causes']) => chosen.some(({ causes }) => causes === what)
  const isMuted = (what: NonNullable<Fault['mutes']>[number]) =>
    chosen.some(({ mutes }) => mutes?.includes(what))
  const needsFinding = expects('finding') || (expects('report') && !isMuted('report'))
  const beganMs = Date.now()
  let [signs, signMs] = [outside.signs(), beganMs]
  for (;;) {
    const askedMs = Date.now()
    const silentMs = askedMs - Math.max(beganMs, erps.lastServedMs())
    const [doctor] = await Promise.all([site.doctor(), isHurried ? runJobs(site) : pause(5_000)])
    if (outside.signs() > signs) [signs, signMs] = [outside.signs(), Date.now()]
    const lastedMs = askedMs - beganMs
    const isUnserved = silentMs >= OUTAGE_MS && erps.lastServedMs() <= askedMs - silentMs
    const isServed = erps.lastServedMs() > askedMs
    const hasStopped = isHurried ? signMs < askedMs : askedMs - signMs > SIGN_MS
    const hasMail = newAlarms().length > 0
    const verdict = (hasHeld: boolean, more = ''): Verdict => {
      const parts = [
        isServed ? 'served' : `not served for ${Math.round(silentMs / 1_000)} s`,
        `doctor ${doctor.code}${doctor.bad.length > 0 ? ` (${doctor.bad.join(' ')})` : ''}`,
        hasMail ? 'mail' : 'no mail',
        hasStopped ? 'no sign of life' : 'sign of life',
      ]
      return { hasHeld, text: parts.join(', ') + more }
    }
    const isLate = lastedMs > (isHurried ? MINUTE_MS : MAIL_MS)
    const isMailDone = hasMail || isMuted('mail')
    if (isUnserved) {
      if (doctor.code !== 0 && isMailDone && hasStopped) return verdict(true)
      if (silentMs >= MINUTE_MS && doctor.code === 0) return verdict(false)
      if (isLate && silentMs >= MINUTE_MS) return verdict(hasMail || hasStopped)
    } else if (isServed && lastedMs >= OUTAGE_MS) {
      const isReported = !needsFinding || (doctor.code !== 0 && isMailDone)
      const hasSigns = isMuted('signs') || (!hasStopped && signMs > beganMs)
      if (!expects('outage') && isReported && hasSigns) return verdict(true)
      if (isLate) return verdict(isReported && hasSigns, expects('outage') ? '; an outage was expected' : '')
    } else if (lastedMs > 2 * MAIL_MS) return verdict(false, '; the ERPs are served only now and then')
  }
}

/** Without a fault no alarm comes, and the sign of life does. */
async function expectCalm(site: Site, isHurried: boolean, forMs: number): Promise<void> {
  const newAlarms = alarmsFromNow(site)
  const signs = site.outside.signs()
  await (isHurried ? runJobs(site) : pause(forMs))
  const [alarm] = newAlarms()
  if (alarm !== undefined) throw new Error(`an alarm in calm:\n${alarm}`)
  if (site.outside.signs() === signs) throw new Error('no sign of life in calm')
}

/** The function returns the mails that report something new. */
function alarmsFromNow({ outside }: Site): () => string[] {
  const before = outside.mails()
  return () =>
    [...outside.mails()].flatMap(([name, text]) => (!before.has(name) && /^New:/m.test(text) ? text : []))
}

/** As the timers would, and only where one runs. Returns when the jobs have ended. */
function runJobs({ machines }: Site): Promise<unknown> {
  const line =
    'systemctl is-active tranca-alarm.timer && { systemctl reset-failed tranca-alarm; systemctl start tranca-alarm; }'
  return Promise.all([...members.map((name) => machines.run(name, line)), pause(1_000)])
}
