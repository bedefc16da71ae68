// Needs: time
// Programs decide by codes. The English of members may change.
import { RefusedError } from '@tranca/client'
import { diagnose, type Facts } from '@tranca/health'
import { problemCatalogs, silenceProblem } from '@tranca/health/internal'
import { catalogs } from '@tranca/health/texts'
import { expect, expectations, expecting, historyText, sharedTexts } from '@tranca/messages'
import { reports } from '@tranca/node/texts'
import { dataOf, type SentenceData, sentenceOf } from '@tranca/tool/sentences'
import t from 'tap'
import { lookOf } from '../src/alarm/troubles.ts'
import { explain } from '../src/explain.ts'
import { findingText } from '../src/findings.ts'
import { catalogues, Texts } from '../src/texts/index.ts'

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

const asData = (data: SentenceData, severity = 'bad') => ({ problems: [{ ...data, severity }] })
const said = (facts: Facts) => diagnose(facts).filter(({ problem }) => problem !== undefined)

t.test(
  "a member's problem is shown in the reader's language, and its code says whether it is an outage",
  async (t) => {
    const found = (data: SentenceData) =>
      said(factsWith(asData(data))).map((each) => [each.outage, findingText(each, portuguese)])
    t.strictSame(found(dataOf(reports.say('diskFull'))), [[undefined, 'n2: o disco está cheio']])
    t.match(found(dataOf(reports.say('noHardlock'))), [[true, /^n2: nenhum membro/]])
    t.strictSame(found(dataOf(reports.say('countersHeld', { held: 2 }))), [], 'another rule reports it')
  },
)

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
  const lines = said(factsWith(asData(dataOf(reports.say('diskFull'))), reworded)).map((each) =>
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
    const healths = all.map((data) => asData(data))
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
