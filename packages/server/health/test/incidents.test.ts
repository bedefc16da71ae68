import { formatDuration, Wording } from '@tranca/messages'
import { dataOf, type Sentence } from '@tranca/tool/sentences'
import t from 'tap'
import { incidentsOf } from '../src/incidents/incidents.ts'
import { storyOf } from '../src/incidents/story.ts'
import { problemCatalogs } from '../src/problems/catalogs.ts'
import { catalogs, type Style } from '../src/texts/index.ts'
import { findingTitle, type TimelineEntry } from '../src/timeline.ts'

const style: Style = {
  language: 'en',
  moment: String,
  date: String,
  duration: formatDuration,
  number: String,
  day: String,
  said: String,
}

/**
 * Builds a line of the cluster's history, with times in seconds. With `until`, the line records the end of an incident.
 */
function line(kind: string, name: string, [from, until]: [number, number?], more = {}): TimelineEntry {
  const period = until !== undefined && { incident: name, sinceMs: from * 1_000, untilMs: until * 1_000 }
  return {
    id: 0,
    atMs: (until ?? from) * 1_000,
    kind,
    name,
    by: '',
    value: '',
    reason: '',
    ...period,
    ...more,
  }
}

function incidents(...given: TimelineEntry[]) {
  const lines = given.sort((a, b) => a.atMs - b.atMs).map((one, at) => ({ ...one, id: at + 100 }))
  return incidentsOf({ lines: lines.reverse() }).reverse()
}

const kindsOf = (...lines: TimelineEntry[]) =>
  incidents(...lines).map(({ entries }) => entries.map(({ kind, name }) => `${kind.split('.')[0]} ${name}`))

t.test('two absences that do not overlap are two incidents, each with its election and start', async (t) => {
  const crash = (name: string, next: string, from: number) => [
    line('leader.changed', next, [from - 1], { reason: 'silent' }),
    line('absence.ended', name, [from, from + 10]),
    line('member.started', name, [from + 11]),
  ]
  t.strictSame(kindsOf(...crash('n1', 'n2', 100), ...crash('n2', 'n3', 120)), [
    ['leader n2', 'absence n1', 'member n1'],
    ['leader n3', 'absence n2', 'member n2'],
  ])
})

t.test('two absences that overlap are one incident, however late the second one begins', async (t) => {
  t.strictSame(
    kindsOf(
      line('absence.ended', 'n3', [100, 900]),
      line('service.interrupted', 'n1', [499, 600]),
      line('absence.ended', 'n2', [500, 600]),
      line('absence.ended', 'n1', [1_000, 1_100]),
    ),
    [['absence n3', 'service n1', 'absence n2'], ['absence n1']],
  )
})

t.test('a finding in the history has no time that is relative to its first moment', async (t) => {
  const titleOf = (code: string, values: object, language: Style['language'] = 'en') =>
    findingTitle(line('finding.ended', code, [100, 940], { detail: JSON.stringify({ values }) }), {
      ...style,
      language,
    })!
  const client = { name: 'erp', address: 'h', ageMs: 4_000 }
  t.match(titleOf('clientRevoked', client), /, last on 96000$/)
  t.match(titleOf('clientRevoked', { ...client, seenMs: 500_000 }), /, last on 496000$/)
  t.match(titleOf('backupOld', { name: 'n1', ageMs: 4_000 }), /old, at n1 \(as of 100000\)$/)
  for (const language of ['en', 'pt-BR'] as const) {
    const stale = Object.entries(catalogs[language]).filter(([code, text]) => {
      const values = Object.fromEntries([...text.matchAll(/\{(\w+)/g)].map(([, name]) => [name, 4_000]))
      const title = titleOf(code, values, language)
      return /4s ago|há 4s/.test(title) && !/ 100000\)$/.test(title)
    })
    t.strictSame(stale, [], language)
  }
})

t.test('a long warning or absence does not swallow the faults of other hours', async (t) => {
  t.strictSame(
    kindsOf(
      line('finding.ended', 'oneHardlock', [0, 90_000], { reason: 'warn' }),
      line('absence.ended', 'n3', [1_000, 90_000]),
      line('service.interrupted', 'n1', [5_000, 5_080]),
      line('service.interrupted', 'n2', [9_000, 9_080]),
    ),
    [['finding oneHardlock'], ['absence n3'], ['service n1'], ['service n2']],
  )
})

t.test('a drill announces the faults that begin in it, unless they stop the service', async (t) => {
  const drill = [line('drill.began', 'd', [100]), line('drill.ended', 'd', [400])]
  const isPlanned = (fault: TimelineEntry) => incidents(...drill, fault)[0]!.isPlanned === true
  t.equal(isPlanned(line('absence.ended', 'n1', [390, 420])), true)
  t.equal(isPlanned(line('absence.ended', 'n1', [90, 120])), false)
  t.equal(isPlanned(line('absence.ended', 'n1', [410, 420])), false)
  t.equal(isPlanned(line('service.interrupted', 'n1', [200, 220])), false)
})

t.test('a story counts each user once, and says who cannot be known', async (t) => {
  const refused = (at: number, reason: string) =>
    line('users.refused', 'expired', [at, at], { value: '2', reason })
  const [incident] = incidents(
    line('service.interrupted', 'n1', [100, 180], { reason: 'noMajority', value: 'n2, n3' }),
    refused(80, 'ana, bia'),
    refused(190, 'bia, caio'),
  )
  const { title, notes } = storyOf(incident!, new Wording('en'), style)
  t.match(
    title,
    /^Numbers, locks and licenses stopped for 1m ?20s\. Cause: there was no majority, because n1 did not reach n2, n3$/,
  )
  t.strictSame(notes, [
    'licenses were refused (the license key had ended); 3 users: ana, bia, caio',
    'users who tried while no member led are not recorded',
  ])
})

t.test('no message of a member gives an order in the history', async (t) => {
  const orders = {
    en: /[.:;,(] ?(plug|find|correct|check|run|stop|give|renew|use|look|settle|confirm|compare|tranca [a-z]+)\b/,
    'pt-BR':
      /[.:;,(] ?(conecte|procure|corrija|confira|execute|pare|informe|renove|use|acerte|tranca [a-z]+)\b/,
  }
  const [reports, hardlocks, _advice, silences] = problemCatalogs
  for (const { texts, say } of [reports!, hardlocks!, silences!]) {
    for (const [code, text] of Object.entries<string>(texts)) {
      const values = Object.fromEntries([...text.matchAll(/\{(\w+)/g)].map(([, name]) => [name, 'x']))
      const problem = dataOf((say as (code: string, values: object) => Sentence)(code, values))
      const detail = JSON.stringify({ values: { names: 'n1', reason: problem.text }, problem })
      for (const language of ['en', 'pt-BR'] as const) {
        const title = findingTitle(line('finding.ended', 'complaint', [0, 1], { detail }), {
          ...style,
          language,
        })
        t.notMatch(title!.toLowerCase().replace(/^n1: /, ''), orders[language], `${code} in ${language}`)
      }
    }
  }
})

t.test('refusals are not over while the history keeps them open', async (t) => {
  const refused = line('users.refused', 'notInContract', [100, 110])
  const earlier = line('users.refused', 'notInContract', [10, 20], { id: 7 })
  const endsOf = (...lines: TimelineEntry[]) =>
    incidentsOf({ lines, open: [refused] }).map(({ isLasting, untilMs }) => isLasting ?? untilMs)
  t.strictSame(endsOf(earlier), [true, 20_000])
  t.strictSame(endsOf(line('service.interrupted', 'n1', [90, 115], { id: 7 })), [115_000])
})
