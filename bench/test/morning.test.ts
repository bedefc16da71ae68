// Needs: cluster
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { rules } from '@tranca/observe'
import t from 'tap'
import { runDemo } from '../src/demo/demo.ts'
import { Display } from '../src/demo/display.ts'
import { workloadSchema } from '../src/workload/workload.ts'
import { smallWorkload } from './small-workload.ts'

await t.test('a morning with a crash and a failover loses, doubles and forgets nothing', async (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'tranca-morning-'))
  t.teardown(() => rmSync(parent, { recursive: true, force: true }))
  const directory = join(parent, 'demo')
  const workload = workloadSchema.parse(smallWorkload)
  const { signal } = new AbortController()
  const settings = { workload, directory, exit: true, ports: 'free', signal } as const
  let text = ''
  const display = (): Display => new Display({ write: (part: string) => (text += part) })
  const shows = (...patterns: RegExp[]): void => {
    for (const pattern of patterns) t.ok(pattern.test(text), `shows ${pattern.source}`)
  }

  await t.test('on an empty cluster', async (t) => {
    const report = await runDemo({ ...settings, fresh: true, display: display() })
    if (!report.ok) t.comment(text)
    t.ok(report.ok, 'the audit holds')
    t.equal(report.verdicts.length, Object.keys(rules).length)
  })
  shows(
    /leader n\d .*is killed with SIGKILL/,
    /application server app-02 crashes/,
    /The audit found no error:/,
  )
  shows(/longest time without any answer: [\d.,]+ ms/)
  // The first license is issued anew once the members have their hardlocks.
  shows(/issued development key 2 for 6 products/, /dbaccess on db-1 leases 3 /)
  shows(/slave-\d on db-1 takes 2 cores/, /slave-\d on db-1 shares 2 cores/)
  shows(/4001 TOTVS I +2 +[12] +\d+ +0 +\d+/, /4091 TOP_PROCESSOR +4 +2 +2 +1 +0 +-/)

  text = ''
  const [first, ...others] = workload.licenses!.products
  const products = [{ ...first!, quantity: 9 }, ...others]
  const grown = { ...workload, licenses: { ...workload.licenses!, products } }
  await t.test('and again on what it left, with a contract that has grown', async (t) => {
    const stop = new AbortController()
    const input = new PassThrough()
    // Somebody who looks around presses Enter, watches the failover, and goes.
    const write = (part: string) => {
      text += part
      if (part.includes('Ctrl-C stops')) input.write('\n')
      else if (/Ctrl-C stops[\s\S]* has caught up/.test(text)) stop.abort()
    }
    const looking = { exit: false, input, signal: stop.signal, display: new Display({ write }) }
    const report = await runDemo({ ...settings, ...looking, workload: grown, fresh: false })
    if (!report.ok) t.comment(text)
    t.ok(report.ok, 'the audit holds')
  })
  shows(/issued development key 3 /, /sequences exist from earlier runs/, /The audit found no error:/)
  shows(/Try next: +open http.*\/monitor\/ in a browser\n[\s\S]* is killed with SIGKILL[\s\S]* leads\n/)
})
