import t from 'tap'
import { Delays } from '../src/delays.ts'
import { limits } from '../src/limits.ts'
import { reportPage } from '../src/page/report-page.ts'
import { samples } from './sample-reports.ts'

const languages = ['en', 'pt-BR'] as const

/** Returns the text of the first HTML element with this opening tag. */
function textOf(page: string, opening: string): string {
  const tag = /^<(\w+)/.exec(opening)![1]
  const inner = page.slice(page.indexOf(opening)).split(`</${tag}>`)[0]!
  return inner
    .replace(/<[^>]*>/g, ' ')
    .replace(/\s+/g, ' ')
    .trim()
}

await t.test('the page begins with the verdict and its reasons', async (t) => {
  const verdictOf = (name: keyof typeof samples, language: 'en' | 'pt-BR' = 'en') =>
    textOf(reportPage(samples[name], language), `<p class="verdict ${samples[name].verdict}">`)
  t.equal(
    verdictOf('passed'),
    'The drill passed. Nothing was lost or given twice, and the cluster was never silent for more than 1,320 ms.',
  )
  t.match(verdictOf('passed', 'pt-BR'), /^O cluster foi aprovado.* 1\.320 ms sem responder\.$/)
  t.match(verdictOf('failed'), /^The drill failed\. The cluster lost .* twice\. A silence lasted 7,400 ms/)
  t.match(verdictOf('undecided'), /^The drill could not decide\. No fault happened/)
  t.match(verdictOf('capacity'), /No fault was tried\.$/, 'load alone does not pass for a failover')
})

await t.test('a fault of a follower does not pass for a failover', async (t) => {
  const page = reportPage({ ...samples.passed, silences: [] }, 'en')
  t.match(textOf(page, '<p class="verdict passed">'), /^The drill passed\. No failover happened/)
})

await t.test(
  'counters that were not checked do not show as 0 lost answers, and causes are words',
  async (t) => {
    for (const reason of [{ code: 'noRecovery' }, { code: 'notChecked', detail: 'deadline' }] as const) {
      const page = reportPage({ ...samples.failed, lost: 0, reasons: [reason] }, 'en')
      t.match(textOf(page, '<dl class="figures">'), /^Answers lost not checked /)
      t.match(page, '(the credential lacks the right)')
      t.notMatch(page, /denied|deadline/)
    }
  },
)

await t.test(
  'each silence has its length, its leaders and the hardlock, and each fault a mark',
  async (t) => {
    const page = reportPage(samples.passed, 'en')
    t.match(textOf(page, '<table>'), /Its hardlock 1 20 s 1,320 ms n1 n2 proved$/)
    t.equal(page.split('</svg>')[0]!.match(/class="mark"/g)?.length, 1)
    const failed = reportPage(samples.failed, 'en')
    t.match(textOf(failed, '<dl class="figures">'), /^Answers lost 31 Given twice 1 Longest silence 7,400 ms/)
    t.match(failed, /7,400\sms, too long/)
    t.match(failed, /the first 2 of 32 cases/)
  },
)

await t.test('the page needs no script and no network, and has no missing value', async (t) => {
  const timeline = { stepMs: 100, points: [] }
  const unanswered = { ...samples.failed, answers: 0, medianMs: null, p99Ms: null, durationMs: 0, timeline }
  for (const report of [...Object.values(samples), unanswered]) {
    for (const language of languages) {
      const page = reportPage(report, language)
      t.match(page, `<html lang="${language}">`)
      t.notMatch(page, /<script|<link|src=|href=|url\(|NaN|undefined|null|Infinity|\?/)
    }
  }
})

await t.test('the page says what was tried, where, and what the drill could not see', async (t) => {
  const page = reportPage({ ...samples.failed, suspendedMs: 1_500 }, 'en')
  const facts = textOf(page, '<dl class="facts">')
  t.match(facts, 'Release of Tranca 0.7.0 Members n1 (10.0.0.1:5555), n2 (10.0.0.2:5555), n3')
  t.match(facts, 'Machine of the drill appserver-1')
  t.match(facts, 'Command ssh $TRANCA_LEADER_HOST reboot')
  t.match(facts, 'Wanted requests a second 200')
  t.match(textOf(page, '<dl class="figures">'), 'Invoices a second 38')
  t.match(textOf(page, '<p class="verdict failed">'), 'own process stood still for 1.5 s')
  t.match(reportPage(samples.capacity, 'en'), 'kept is 3,200 requests a second, with 640 whole invoices')
})

await t.test('names stay text', async (t) => {
  const name = '"><img>&'
  const { failed } = samples
  const page = reportPage(
    {
      ...failed,
      cluster: name,
      namespace: name,
      product: name,
      addresses: [name],
      machines: [{ member: name, address: name }],
      host: name,
      command: name,
      release: { cluster: name, drill: name },
      untested: [{ address: name, port: 'http' }],
      addressSilences: [{ ...failed.addressSilences[0]!, address: name }],
      absences: [{ ...failed.absences[0]!, member: name }],
      reasons: [{ code: 'faultFailed', detail: name }],
      silences: [{ ...failed.silences[0]!, oldLeader: name, newLeader: name }],
      faults: [{ atMs: 1, kind: 'command', member: name, error: name }],
      findings: [{ ...failed.findings[0]!, name, value: name }],
      leftBehind: [{ kind: 'drained', name, cause: name }],
    },
    'en',
  )
  t.notMatch(page, /<img/)
  t.equal(page.split('&quot;&gt;&lt;img&gt;&amp;').length - 1, 22)
})

await t.test('the page of an hour with the most silences and faults is below 1 MB', async (t) => {
  const durationMs = 3_600_000
  const delays = new Delays()
  for (let atMs = 0; atMs < durationMs; atMs += 100) delays.record(atMs, 1 + (atMs % 7))
  const times = Array.from({ length: limits.eventsMax }, (_, at) => (at * durationMs) / limits.eventsMax)
  const { passed } = samples
  const silences = times.map((atMs) => ({ ...passed.silences[0]!, atMs }))
  const faults = times.map((atMs) => ({ ...passed.faults[0]!, atMs }))
  const page = reportPage({ ...passed, durationMs, timeline: delays.timeline(), silences, faults }, 'pt-BR')
  t.ok(Buffer.byteLength(page) < 1_000_000, `${Buffer.byteLength(page)} bytes`)
  t.match(page, /minutos desde o início/)
})
