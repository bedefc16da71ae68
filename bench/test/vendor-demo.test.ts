// Needs: vendor
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t from 'tap'
import { runVendorDemo } from '../src/vendor-demo/demo.ts'

t.test('from an empty store to an ERP at work: vendor, two customers, their clusters', async (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'tranca-vendor-demo-'))
  t.teardown(() => rmSync(parent, { recursive: true, force: true }))
  const said: string[] = []
  const { signal } = new AbortController()
  const directory = join(parent, 'demo')
  const demo = await runVendorDemo({ directory, language: 'en', say: (line) => said.push(line), signal })
  t.teardown(() => demo.close())
  const text = said.join('\n')
  t.match(text, /carla is in\n {3}diego is in\n {3}elisa is in\n {3}fabio is refused: no free unit\n/)
  t.match(text, /fabio is in$/, 'after the refresh')
  for (const line of text.split('\n')) t.ok(line.length <= 80, line)
  for (const language of ['en', 'pt-BR']) {
    const page = await (await fetch(`${demo.guide}?lang=${language}`)).text()
    t.match(page, language === 'en' ? /Letters that the service has sent/ : /Mensagens que o serviço enviou/)
    t.match(page, /ana@padaria\.example/)
  }
})
