// Needs: kit
import { fileURLToPath } from 'node:url'
import { runClient } from '@tranca/client-kit'
import t from 'tap'

t.setTimeout(800_000)

t.test('the library passes the client kit', async (t) => {
  const driver = fileURLToPath(new URL('driver.js', import.meta.url))
  for (const { scenario, verdict, seen } of await runClient(`'${process.execPath}' '${driver}'`)) {
    t.equal(verdict, 'passed', `${scenario.name}: ${scenario.expects}; seen: ${seen}`)
  }
})
