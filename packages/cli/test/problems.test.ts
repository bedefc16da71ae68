// Needs: time
// Programs decide by codes. The English of members may change, and members of 93a27179 send nothing else.
import { readFileSync } from 'node:fs'
import { RefusedError } from '@tranca/client'
import { diagnose, type Facts } from '@tranca/health'
import { problemCatalogs, problemsOf, silenceProblem } from '@tranca/health/internal'
import { catalogs } from '@tranca/health/texts'
import { expect, expectations, expecting, historyText, sharedTexts } from '@tranca/messages'
import { reports } from '@tranca/node/texts'
import { dataOf, type SentenceData, sentenceOf } from '@tranca/tool/sentences'
import t from 'tap'
import { withCurrentKeys } from '../src/alarm/keys.ts'
import { lookOf } from '../src/alarm/troubles.ts'
import { explain } from '../src/explain.ts'
import { findingText } from '../src/findings.ts'
import { catalogues, Texts } from '../src/texts/index.ts'

/** Recorded from the build of that release: what a member said, and what its tools made of it. */
const released: {
  code: string
  severity: 'bad' | 'warn'
  en: string
  pt: string
  key?: string
  outage?: true
}[] = JSON.parse(readFileSync(new URL('../../testdata/problems-of-93a27179.json', import.meta.url), 'utf8'))
const [english, portuguese] = [new Texts('en'), new Texts('pt-BR')]

/** Three members, of which n1 leads; the others report this. */
function factsWith(n2: object, n3: object = {}): Facts {
  const members = [1, 2, 3].map((id) => ({
    id,
    name: `n${id}`,
    client: `n${id}`,
    role: 'voter',
    alive: true,
  }))
  const patients = members.map(({ id, name }) => ({
    status: { node: id, name, members },
    health: { leader: id === 1, reasons: [], warnings: [], ...[{}, n2, n3][id - 1] },
  }))
  return { patients, silent: [], best: patients[0]!.status, isLed: true, nowMs: 1 } as never
}

const inWords = (text: string, severity = 'bad') => ({
  [severity === 'bad' ? 'reasons' : 'warnings']: [text],
})
const asData = (data: SentenceData, severity = 'bad') => ({ problems: [{ ...data, severity }] })
/** What a member of today sends in the same trouble. */
const today = (text: string) =>
  dataOf(sentenceOf(problemsOf({ reasons: [text], warnings: [] })[0]!, problemCatalogs))
const said = (facts: Facts) => diagnose(facts).filter(({ problem }) => problem !== undefined)
const troublesOf = (facts: Facts) => lookOf(facts, english).troubles.filter(({ key }) => key.includes('#'))

t.test('the words of 93a27179 mean what they meant, and today’s members still send them', async (t) => {
  for (const { code, severity, en, pt, key, outage } of released) {
    t.strictSame([today(en).code, today(en).text, portuguese.problem(today(en))], [code, en, pt], code)
    const expected = key === undefined ? [] : [[code, outage, `n2: ${pt}`]]
    for (const health of [inWords(en, severity), asData(today(en), severity)]) {
      const found = said(factsWith(health))
      t.strictSame(
        found.map((each) => [each.problem?.code, each.outage, findingText(each, portuguese)]),
        expected,
      )
    }
  }
})

t.test('an alarm of 93a27179 goes on through the upgrade of the tool and of the member', async (t) => {
  for (const { severity, en, key } of released.filter(({ key }) => key !== undefined)) {
    const memory = [{ key: key!, severity, text: en, sinceMs: 0, isTold: true, isOver: false }] as const
    const [before, after] = [inWords(en, severity), asData(today(en), severity)].map((health) =>
      troublesOf(factsWith(health)),
    )
    t.equal(before!.length, 1, en)
    t.equal(after![0]!.key, before![0]!.key)
    t.strictSame(withCurrentKeys(memory, after!), [{ ...memory[0], key: after![0]!.key }])
    const other = troublesOf(factsWith({}, inWords(en, severity)))
    t.strictSame(withCurrentKeys(memory, other), memory, 'the same trouble at another member is new')
  }
})

t.test('a code of a newer member keeps its words and its severity', async (t) => {
  const news = { code: 'fanStopped', values: { name: 'fan 2' }, text: 'a fan has stopped' }
  const fewer = { code: 'oldBackup', values: {}, text: 'the backup is old' }
  for (const [data, severity, expected] of [
    [news, 'bad', 'bad'],
    [news, 'warn', 'warn'],
    [news, 'fatal', 'bad'],
    [fewer, 'warn', 'warn'],
  ] as const) {
    t.strictSame(
      said(factsWith(asData(data, severity))).map((each) => [each.severity, findingText(each, portuguese)]),
      [[expected, `n2: ${data.text}`]],
    )
  }
  const inner = { code: 'pathDeaf', values: { trouble: news }, text: 'deaf: a fan has stopped' }
  t.match(portuguese.problem(inner), /^outros membros .*: a fan has stopped$/)
})

t.test('members of two releases that word one problem in two ways give one line', async (t) => {
  const reworded = asData({ code: 'diskFull', values: {}, text: 'no room is left' })
  const lines = said(factsWith(inWords('the disk is full'), reworded)).map((each) =>
    findingText(each, english),
  )
  t.equal(new Set(lines).size, 1)
  t.match(lines[0], /^n2, n3: the disk is full$/)
})

t.test('only a member from before the restore is told to join again', async (t) => {
  const advice = (other: string, own: string) => {
    const health = asData(dataOf(reports.say('otherIncarnation', { name: 'n1', other, own })))
    return diagnose(factsWith(health, health))
      .filter(({ code }) => code === 'memberBeforeRestore')
      .map((finding) => findingText(finding, english).split(': ').at(-1))
  }
  t.strictSame(advice('9-a', '10-b'), ['tranca member invite n1'])
  t.strictSame(advice('10-b', '9-a'), [])
})

t.test('the hole of a restore names its first line', async (t) => {
  const line = { kind: 'history.hole', name: '', value: '33..', reason: 'restored' }
  t.match(historyText(english, line), 'from number 33 on')
  t.match(historyText(portuguese, line), 'a partir do número 33,')
})

// The last test: it leaves the catalogs changed.
t.test('with every English text reworded, findings, outages, alarm keys and Portuguese stay', async (t) => {
  const observe = () => {
    const all = Object.entries(reports.texts).map(([code, text]) => {
      const values = Object.fromEntries([...text.matchAll(/\{(\w+)/g)].map(([, name]) => [name, 7]))
      return dataOf(sentenceOf({ code, values, text: '' }, [reports]))
    })
    const healths = [
      ...released.map(({ en }) => inWords(en)),
      ...[...released.map(({ en }) => today(en)), ...all].map((data) => asData(data)),
    ]
    const problem = silenceProblem(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }))
    const whole = factsWith({})
    const silent = [{ address: 'n3', reason: problem.text, problem }]
    const cases = [
      ...healths.map((health) => factsWith(health, health)),
      { ...whole, patients: whole.patients.slice(0, 2), silent },
    ]
    const detail = { field: 'count', value: 0, ...expecting(expect('range', { min: 1, max: 9 })) }
    const refusal = new RefusedError('sequence.next', 'invalid', detail)
    const inLanguage = (texts: Texts) => [
      ...cases.flatMap((facts) => diagnose(facts).map((finding) => findingText(finding, texts))),
      explain(refusal, texts).text,
    ]
    const decisions = cases.map((facts) => [
      diagnose(facts).map(({ code, severity, outage, problem }) => [code, severity, outage, problem?.code]),
      lookOf(facts, english).troubles.map(({ key }) => key),
    ])
    return { decisions, en: inLanguage(english), pt: inLanguage(portuguese) }
  }
  const before = observe()
  const sentences = [...problemCatalogs, expectations].map(({ texts }) => texts)
  for (const texts of [...sentences, catalogs.en, catalogues.en, sharedTexts.en] as Record<
    string,
    string
  >[]) {
    for (const [code, text] of Object.entries(texts)) {
      texts[code] = text.replace(/\{[^}]*\}|[a-z]+/gi, (part) => (part.startsWith('{') ? part : `x${part}`))
    }
  }
  const after = observe()
  t.strictSame(after.decisions, before.decisions)
  t.strictSame(after.pt, before.pt)
  t.notSame(after.en, before.en)
  t.equal(after.en.at(-1)?.includes('1 xto 9'), true, 'the new words are in use')
})
