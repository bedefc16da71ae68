// Needs: root, network
// A cluster's servers are exchanged for others. Only the hardlocks and the data come along.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import t from 'tap'
import { BIN, type Started, startProcess, until, whenReady } from './kit.ts'

t.setTimeout(800_000)

interface Machine {
  readonly host: string
  readonly mac: string
  readonly uuid: string
  /** Puts the data in $1 on its disk in $2. */
  readonly disk: string
}

const spaces = ['--net', '--uts', '--mount']
const tranca = [process.execPath, BIN]

function canChange(): boolean {
  try {
    execFileSync('unshare', [...spaces, 'mount', '-t', 'tmpfs', 'disk', '/mnt'], { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}

/** From now on this process runs on that machine. */
const become = ({ host, mac, uuid, disk }: Machine) => `set -e
${disk}
hostname ${host}
ip link set lo up
ip link add eth0 type veth peer name wall
ip link set eth0 address ${mac}
echo ${uuid} > "$2/machine-id"
mount --bind "$2/machine-id" /etc/machine-id
shift 2
exec "$@"`

const skip = !canChange() && 'another host name and MAC need root on Linux'

await t.test('another MAC, host name, disk and machine UUID change nothing', { skip }, async (t) => {
  const state = t.testdir({ data: {}, disk: {} })
  const [data, disk] = [join(state, 'data'), join(state, 'disk')]
  let dev: Started | undefined
  t.teardown(() => dev?.kill('SIGKILL'))

  /** What the cluster says on that machine, and what its members have written down so far. */
  const runAt = async (machine: Machine) => {
    const start = [...tranca, 'dev', '--dir', join(disk, 'dev'), '--hardlock', 'soft', '-o', 'json']
    const inside = [...spaces, 'sh', '-c', become(machine), 'sh', data, disk, ...start]
    const started = startProcess('unshare', inside, { state })
    dev = started
    const { addresses } = await whenReady(started)
    const ask = async (...command: string[]) => {
      const there = ['-t', String(started.pid), '--net', '--uts', '--mount', ...command]
      return (await startProcess('nsenter', there, { state, addresses }).ended).stdout
    }
    const seen = await ask('sh', '-c', 'hostname; cat /etc/machine-id; ip link show eth0')
    for (const one of [machine.host, machine.uuid, machine.mac]) t.match(seen, one)
    const hardlocks = await until('all members may lead', async () => {
      const said = JSON.parse(await ask(...tranca, 'hardlock', 'status', '-o', 'json'))
      const members = said.members as { name: string; serial: string; may: boolean }[]
      return members.every(({ may }) => may) && members.map(({ name, serial }) => `${name} ${serial}`)
    })
    const key = await ask(...tranca, 'key', 'show', '-o', 'json')
    // A member's first proof is written down a moment after it has convinced; a number that is asked for later comes behind it.
    const logged = `sed -n 's/.*"serial":"\\([^"]*\\)".*hardlock enrolled.*/\\1/p' ${disk}/dev/*.log`
    const enrollments = async () => (await ask('sh', '-c', logged)).trim().split('\n').sort()
    await until('all are enrolled', async () => new Set(await enrollments()).size === hardlocks.length)
    t.match(await ask(...tranca, 'sequence', 'next', 'papers', '--kind', 'fast'), /^\d+\n$/)
    const enrolled = await enrollments()
    started.kill('SIGINT')
    t.equal((await started.ended).code, 0)
    return { hardlocks, serial: JSON.parse(key).body.serial, enrolled }
  }

  const before = await runAt({
    host: 'old-server',
    mac: '02:00:00:00:00:01',
    uuid: '1'.repeat(32),
    disk: 'mount --bind "$1" "$2"',
  })
  t.match(before, { hardlocks: ['n1 soft-n1', 'n2 soft-n2', 'n3 soft-n3'], serial: 1 })
  const after = await runAt({
    host: 'new-server',
    mac: '02:00:00:00:00:02',
    uuid: '2'.repeat(32),
    disk: 'mount -t tmpfs disk "$2"; cp -a "$1/." "$2"',
  })
  t.strictSame(after, before, 'the same key and devices, and none had to be enrolled again')
})
