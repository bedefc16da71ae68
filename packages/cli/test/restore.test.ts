// Needs: cluster
// Backups over TLS, and clusters that begin anew: real processes, with commands as an administrator types them.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { type Ran, tranca, trancaJson, until } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'

t.setTimeout(800_000)

interface Restored {
  readonly incarnation: string
  readonly index: number
  readonly held: number
  readonly others: readonly string[]
  readonly setAside: string
}

const IDS = [1, 2, 3]
const gapless = ['--kind', 'gapless', '--width', '6']

/** A cluster of three, its commands, and what they say. */
class Rescue {
  readonly cluster: SecureCluster

  private constructor(cluster: SecureCluster) {
    this.cluster = cluster
  }

  static async start(t: Test, more: object = {}): Promise<Rescue> {
    return new Rescue(await SecureCluster.start(t, 3, more))
  }

  file(name: string): string {
    return join(this.cluster.directory, name)
  }

  /** A command to the cluster. */
  ask(...args: string[]): Promise<Ran> {
    return tranca([...args, ...this.cluster.adminOptions], this.cluster.surroundings)
  }

  askJson<T>(...args: string[]): Promise<T> {
    return trancaJson<T>([...args, ...this.cluster.adminOptions], this.cluster.surroundings)
  }

  /** A command about files. */
  local(...args: string[]): Promise<Ran> {
    return tranca(args, { state: this.cluster.directory })
  }

  restore(from: readonly string[], ...more: string[]): Promise<Ran> {
    return this.local('restore', '--from', ...from, '--config', this.cluster.configOf(1), ...more)
  }

  /** Reserves and confirms one number. */
  async issue(...definition: string[]): Promise<string> {
    const { value } = await this.askJson<{ value: string }>('sequence', 'reserve', 'nf', ...definition)
    await this.askJson('sequence', 'confirm', 'nf', value)
    return value
  }

  /** The cluster was left as it is: no directory was put aside. */
  get untouched(): boolean {
    return !existsSync(`${this.cluster.dataOf(1)}.before-restore-1`)
  }

  async whenVoters(count: number): Promise<void> {
    try {
      await until(`${count} voters`, async () => {
        const { members } = await this.askJson<{ members: { vote: string }[] }>('status')
        return members.filter(({ vote }) => vote === 'voter').length === count
      })
    } catch (error) {
      throw new Error(`${String(error)}: ${this.cluster.logs().slice(-8_000)}`)
    }
  }
}

await t.test('all members are lost; the cluster begins anew from its backup', async (t) => {
  const rescue = await Rescue.start(t)
  const { cluster } = rescue
  for (const value of ['000001', '000002', '000003']) t.equal(await rescue.issue(...gapless), value)
  const backup = rescue.file('erp.tranca')

  const taken = await rescue.ask('backup', '--out', backup)
  t.match(taken, {
    code: 0,
    stderr: /from 'n\d', up to index \d+ of incarnation 1-\w+. The file was read back/,
  })
  t.match(await rescue.ask('backup', '--out', backup), { code: exitCodes.usage }, 'never over another one')
  const shown = await rescue.local('backup', 'show', backup)
  t.match(shown, { code: 0, stdout: /nf .* 000003/ })
  const source = await trancaJson<{ index: number }>(['backup', 'show', backup], cluster.surroundings)
  t.match(source, { kind: 'backup', cluster: 'erp', numbers: [{ name: 'nf', last: '000003' }] })
  const index = String(source.index)
  t.match(await rescue.ask('sequence', 'next', 'later', '--kind', 'fast', '--width', '4'), { code: 0 })

  await t.test('what is refused changes nothing', async (t) => {
    const bytes = readFileSync(backup)
    const cut = rescue.file('cut.tranca')
    writeFileSync(cut, bytes.subarray(0, bytes.length - 40))
    const damaged = await rescue.local('backup', 'show', cut)
    t.match(damaged, { code: exitCodes.damaged, stderr: /cut\.tranca/ })

    const living = await rescue.restore([backup], '--index', index)
    t.match(living, { code: exitCodes.refused, stderr: /a process answers at .*stop all members/ })
    for (const id of IDS.slice(1)) await cluster.kill(id)
    const oneLives = await rescue.restore([backup], '--index', index)
    t.match(oneLives, { code: exitCodes.refused, stderr: new RegExp(cluster.members[0]!.peer) })
    await cluster.kill(1)

    const wrong = cluster.configOf(1)
    for (const file of [cut, wrong]) {
      const refused = await rescue.restore([backup, file], '--index', index)
      t.strictSame(
        [refused.code, refused.stderr.includes(file)],
        [exitCodes.damaged, true],
        'it says which one',
      )
    }
    const nowhere = await rescue.restore([rescue.file('nothing')], '--index', index)
    t.match(nowhere, { code: exitCodes.usage, stderr: /nothing/ })
    const other = await rescue.restore([backup], '--index', String(source.index + 1))
    t.match(other, { code: exitCodes.usage, stderr: /is not the index shown above/ })
    const word = await rescue.restore([backup], '--index', 'yes')
    t.match(word, { code: exitCodes.usage, stderr: new RegExp(`'yes' is not .* give the number ${index}`) })
    const silent = await rescue.restore([backup])
    t.match(silent, { code: exitCodes.usage, stderr: new RegExp(`add --index ${index}`) })
    t.match(
      silent.stderr,
      /ends all sessions and locks[\s\S]*n2, n3 cannot be reached from here, but a cut line/,
    )
    const own = cluster.dataOf(1)
    t.match(
      silent.stderr,
      `the directory of this node, ${own}, knows more`,
      'it has what came after the backup',
    )
    t.notMatch((await rescue.restore([backup, own])).stderr, /knows more/)
    t.ok(rescue.untouched)
  })

  const args = ['restore', '--from', backup, '--config', cluster.configOf(1), '--index', index]
  const restored = await trancaJson<Restored>(args, cluster.surroundings)
  t.match(restored, { incarnation: /^\d{9}-/, held: 1, others: ['n2', 'n3'] })
  t.ok(existsSync(restored.setAside), 'what was there is kept')
  cluster.startMember(1)
  await cluster.whenServing()

  await t.test('members of the former life stop, and join with empty directories', async (t) => {
    for (const id of [2, 3]) {
      cluster.startMember(id)
      const ended = await cluster.ended(id)
      t.equal(ended.code, exitCodes.usage, 'so that systemd leaves it alone')
      t.match(
        ended.stdout + ended.stderr,
        /the cluster was restored, and this directory is older than the restore/,
      )
    }
    t.match(await rescue.local('node', 'repair', '--config', cluster.configOf(2)), { code: 0 })
    rmSync(cluster.dataOf(3), { recursive: true })
    for (const id of [2, 3]) cluster.startMember(id)
    await rescue.whenVoters(3)
  })

  await t.test('numbers are held until somebody has told where they are', async (t) => {
    t.match(await rescue.ask('sequence', 'reserve', 'nf'), { code: exitCodes.refused, stderr: /is held/ })
    const fresh = ['sequence', 'next', 'other', '--kind', 'fast', '--width', '4']
    t.match(await rescue.ask(...fresh), { code: exitCodes.refused, stderr: /is held/ })

    const exported = await rescue.ask('sequence', 'list', '--held', '--export', 'csv')
    t.equal(exported.stdout, 'name,company,branch,period,value\r\nnf,,,,000003\r\n')
    t.match(exported.stderr, 'only what the cluster remembers')
    const numbers = rescue.file('numbers.csv')
    const set = ['sequence', 'set', '--file', numbers, '--reason', 'largest numbers in the ERP']
    writeFileSync(numbers, exported.stdout.replace('000003', '000002'))
    const back = await rescue.ask(...set)
    t.match(back, { code: exitCodes.refused, stderr: /Line 2, nf 000002: / }, 'it was issued before')
    writeFileSync(numbers, exported.stdout.replace('branch', 'house'))
    t.match(await rescue.ask(...set), {
      code: exitCodes.usage,
      stderr: /line 1: the column "branch" is missing/,
    })
    t.match(await rescue.ask('sequence', 'reserve', 'nf'), { code: exitCodes.refused })

    // As a spreadsheet saves it.
    writeFileSync(numbers, 'name;company;branch;period;value\r\nnf;;;;8\r\n')
    t.match(await rescue.ask(...set, '--accept'), { code: 0, stderr: /Set: 1/ })
    t.equal(await rescue.issue(), '000009')
    t.match(await rescue.ask(...fresh), { code: 0, stdout: '0001\n' })
    const gaps = await rescue.ask('sequence', 'gaps', 'nf', '--export', 'csv')
    t.match(gaps.stdout, /000004.*000008.*lost.*restored from index \d+/)
  })
})

await t.test('one directory of three is left', async (t) => {
  const rescue = await Rescue.start(t, { backup: { directory: 'backups', everyHours: 1 } })
  const { cluster } = rescue
  for (const value of ['000001', '000002']) t.equal(await rescue.issue(...gapless), value)
  for (const id of IDS) await cluster.kill(id)
  for (const id of [2, 3]) rmSync(cluster.dataOf(id), { recursive: true })

  const directory = cluster.dataOf(1)
  const { index } = await trancaJson<{ index: number }>(['backup', 'show', directory], cluster.surroundings)
  const restored = await rescue.restore([directory], '--index', String(index))
  t.match(restored, { code: 0, stderr: /Restored as incarnation \d{9}-\w+, from index \d+\./ })
  t.match(restored.stderr, /1 counter is held\. To release it,/)
  t.match(restored.stderr, /Then start n2, n3 with empty directories/)
  for (const id of IDS) cluster.startMember(id)
  await cluster.whenServing()
  await rescue.whenVoters(3)

  t.match(await rescue.ask('sequence', 'reserve', 'nf'), { code: exitCodes.refused, stderr: /is held/ })
  const set = await rescue.ask('sequence', 'set', 'nf', '000005', '--reason', 'largest number in the ERP')
  t.match(set, { code: 0 })
  t.equal(await rescue.issue(), '000006')
  await cluster.kill(1)
  await cluster.whenServing()
  t.equal(await rescue.issue(), '000007', 'the two that joined go on without the survivor')

  const backups = rescue.file('backups')
  rmSync(backups, { recursive: true, force: true })
  mkdirSync(backups)
  const old = join(backups, 'erp-n1-20200101T000000Z-i5.tranca')
  t.match(await rescue.ask('backup', '--out', old), { code: 0 }, 'only a backup that can be read counts')
  cluster.startMember(1)
  await until('health warns of a backup that is old', async () => {
    return /Warning of 127.*: the last good backup in .* is \d+ h old/.test(
      (await rescue.ask('health')).stderr,
    )
  })
})
