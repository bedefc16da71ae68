import { setImmediate as settle } from 'node:timers/promises'
import t from 'tap'
import { type Ending, Supervisor } from '../src/supervisor/supervisor.ts'
import { isOnVolume } from '../src/supervisor/volume.ts'

/** A supervisor with a clock and children that the test moves. `advance` returns what has happened since its last call. */
function lab(isConfigured = true) {
  const state = { isConfigured, isWanted: true, isDeclared: false }
  const events: string[] = []
  const running = new Map<string, (ending: Ending) => void>()
  const timers = new Map<() => void, number>()
  let nowMs = 0
  const end = (name: string, ending: Ending) => {
    running.get(name)!(ending)
    running.delete(name)
  }
  const supervisor = new Supervisor({
    member: ['member'],
    jobs: [
      {
        args: ['job'],
        firstMs: 1_000,
        isWanted: () => state.isWanted,
        succeeded: () => events.push('stamp'),
      },
    ],
    services: [{ args: ['setup'], isWanted: () => state.isDeclared }],
    isConfigured: () => state.isConfigured,
    start([name = '']) {
      events.push(`start ${name}`)
      const kill = (signal: string) => {
        if (!running.has(name)) return
        events.push(`${signal} ${name}`)
        if (signal === 'SIGKILL') end(name, signal)
      }
      return { ended: new Promise((resolve) => running.set(name, resolve)), kill }
    },
    pause: (ms, signal) =>
      new Promise((resolve) => {
        timers.set(resolve, nowMs + ms)
        signal.addEventListener('abort', () => resolve())
      }),
    report: (event) => events.push(Object.values(event).join(' ')),
  })
  const advance = async (ms: number) => {
    await settle()
    nowMs += ms
    for (const [wake, atMs] of timers) if (atMs <= nowMs) wake()
    await settle()
    return events.splice(0)
  }
  return { advance, end, state, supervisor, result: supervisor.run() }
}

t.test('it waits for a configuration, and can be stopped meanwhile', async (t) => {
  const { advance, state } = lab(false)
  t.strictSame(await advance(5_000), ['waiting'])
  state.isConfigured = true
  t.strictSame(await advance(200), ['start member'])
  const stopped = lab(false)
  stopped.supervisor.stop()
  t.equal(await stopped.result, true)
})

t.test(
  'a service runs before there is a member, without a time limit, and again after a failure',
  async (t) => {
    const { advance, end, result, state, supervisor } = lab(false)
    state.isDeclared = true
    t.strictSame(await advance(200), ['waiting', 'start setup'])
    t.strictSame(await advance(36_000_000), [])
    end('setup', 2)
    t.strictSame(await advance(2_000), ['jobFailed 2 setup'])
    t.strictSame(await advance(200), ['start setup'])
    supervisor.stop()
    t.strictSame(await advance(0), ['SIGKILL setup'])
    t.equal(await result, true)
  },
)

t.test('a member that ends starts again, later if it needs a person; its jobs go on', async (t) => {
  const { advance, end } = lab()
  end('member', 5)
  t.strictSame(await advance(2_000), ['start member', 'memberEnded 5 30000', 'start job'])
  end('job', 0)
  t.strictSame(await advance(28_000), ['stamp', 'start member'])
  end('member', 'SIGKILL')
  t.strictSame(await advance(2_000), ['memberEnded SIGKILL 2000', 'start member'])
  end('member', 0)
  t.strictSame(await advance(2_000), ['memberEnded 0 30000'], 'it was removed or replaced')
})

t.test('a job runs each minute if it is wanted, never twice at once, and not for ever', async (t) => {
  const { advance, end, state } = lab()
  state.isWanted = false
  t.strictSame(await advance(1_000), ['start member'])
  state.isWanted = true
  t.strictSame(await advance(60_000), ['start job'])
  t.strictSame(await advance(60_000), [])
  t.strictSame(await advance(60_000), ['SIGKILL job', 'jobFailed SIGKILL job', 'start job'])
  end('job', 1)
  t.strictSame(await advance(60_000), ['jobFailed 1 job', 'start job'])
})

t.test('signals go to the member, and a stop waits for its end', async (t) => {
  for (const [ending, isClean] of [
    [0, true],
    [1, false],
  ] as const) {
    const { advance, end, result, supervisor } = lab()
    await advance(1_000)
    supervisor.reload()
    supervisor.stop()
    t.strictSame(await advance(600_000), ['SIGHUP member', 'SIGTERM member', 'SIGKILL job'])
    end('member', ending)
    t.equal(await result, isClean)
    t.strictSame(await advance(600_000), [])
  }
})

t.test('a folder is on a volume if a disk is mounted at it or above it', async (t) => {
  const isKept = (...mounts: string[]) =>
    isOnVolume(
      '/var/lib/tranca',
      ['/ overlay', ...mounts].map((mount) => `source ${mount} rw 0 0\n`).join(''),
    )
  t.strictSame([isKept('/var/lib/tranca ext4'), isKept('/var xfs', '/tmp tmpfs')], [true, true])
  t.strictSame(
    [isKept(), isKept('/var/lib/tran ext4'), isKept('/var/lib/tranca/data ext4')],
    [false, false, false],
  )
  t.equal(isKept('/var ext4', '/var/lib/tranca tmpfs'), false)
  t.ok(isOnVolume('/my disk/data', 'source /my\\040disk ext4 rw 0 0\n'))
})
