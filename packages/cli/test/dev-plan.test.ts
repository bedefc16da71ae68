// Needs: time
import { join } from 'node:path'
import { openPlan } from '@tranca/dev-cluster'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { run } from '../src/run.ts'
import { memoryIo } from './kit.ts'

await t.test(
  'tranca dev tells which option differs, what the folder has, and how to begin anew',
  async (t) => {
    const state = t.testdir()
    const directory = join(state, 'dev')
    await openPlan({ directory, members: 3, fresh: false, ports: 7000, hosts: undefined })
    const said = async (...more: string[]): Promise<string> => {
      const io = memoryIo({ XDG_STATE_HOME: state })
      t.equal(await run(['dev', '--dir', directory, ...more], io), exitCodes.usage)
      t.equal(io.out(), '')
      return io.err()
    }
    const reported = await said('--port', '7100')
    t.match(reported, `${directory} contains a cluster that listens on 127.0.0.1:7000, 127.0.0.1:7001`)
    t.match(reported, '--port 7100')
    t.match(reported, '--fresh')
    t.match(await said('--port', '7100', '--lang', 'pt-BR'), 'contém um cluster que atende em 127.0.0.1:7000')
    t.match(await said('--members', '5'), '--members 5')
  },
)
