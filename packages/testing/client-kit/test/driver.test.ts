import t from 'tap'
import { Driver } from '../src/index.ts'

t.test('a driver that is none is told so', async (t) => {
  for (const [command, said] of [
    ['no-such-program-at-all', /the driver ended \(exit code 127\); it said: .*no-such-program-at-all/],
    ['echo hello; cat', /what is no JSON: hello/],
    [`echo '{"id":9,"ok":{}}'; cat`, /what nobody asked/],
    [`while read line; do echo '{"id":1}'; done`, /no answer of a driver/],
  ] as const) {
    const driver = new Driver(command)
    t.match(await driver.ask('open'), { kind: 'broken', reason: said }, command)
    await driver.end()
  }
})
