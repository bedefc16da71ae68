// Needs: cluster
import { startDevCluster } from '@tranca/dev-cluster'
import t from 'tap'
import { run } from '../src/run.ts'
import { memoryIo, tranca, trancaJson } from './kit.ts'

// People who sign in to the web pages.

await t.test('people are added with a password, listed, changed and removed', async (t) => {
  const directory = t.testdir({
    'good.txt': '\ufeffuma senha comprida\r\n\r\n',
    'short.txt': '\ufeffnove aqui\n\n',
  })
  const cluster = await startDevCluster({ directory: `${directory}/data`, members: 1, ports: 'free' })
  t.teardown(() => cluster.close())
  await cluster.whenReady()
  const here = { addresses: cluster.addresses, state: directory }
  const user = (...args: string[]) => tranca(['user', ...args], here)
  const good = ['--password-file', `${directory}/good.txt`]

  const added = await user('add', 'marina.luz', '--role', 'keyUser', ...good)
  t.match(added, { code: 0, stderr: "'marina.luz' can sign in to the web pages" })
  const people = () =>
    trancaJson<{ name: string; role: string; passwordMs: number }[]>(['user', 'list'], here)
  t.match(await people(), [{ name: 'marina.luz', role: 'keyUser' }])
  const [{ passwordMs: before } = { passwordMs: 0 }] = await people()
  t.match(await user('list'), { stdout: /NAME +ROLE +PASSWORD SET\nmarina\.luz +keyUser/ })

  t.match(await user('passwd', 'marina.luz', ...good), { code: 0 })
  const [after] = await people()
  t.ok(after!.passwordMs > before)
  t.equal(after!.role, 'keyUser', 'a new password, the same role')

  for (const [args, says] of [
    [['add', 'marina.luz', '--role', 'admin', ...good], 'tranca user passwd marina.luz'],
    [['add', 'Marina.Luz', '--role', 'admin', ...good], "the user 'marina.luz'"],
    [['add', 'ti', ...good], '--role: missing; expected monitor, keyUser, admin'],
    [['add', 'ti', '--role', 'root', ...good], "--role: 'root'"],
    [['add', 'ti', '--role', 'admin', '--password-file', `${directory}/short.txt`], '10'],
    [['add', 'ti', '--role', 'admin'], '--password-file'],
    [['add', 'ldap:ana', '--role', 'admin', ...good], 'ldap: belong'],
    [['passwd', 'nobody', ...good], "'nobody'"],
    [['remove', 'nobody'], "'nobody'"],
  ] as const) {
    const { code, stderr } = await user(...args)
    t.equal(code, 2, args.join(' '))
    t.ok(stderr.includes(says), `${args.join(' ')}: ${stderr}`)
  }
  t.match(await user('remove', 'marina.luz'), { code: 0 })
  t.same(await people(), [])

  /** Runs a command while a colleague acts during its password prompt. */
  const overtaken = (args: string[], colleague: () => Promise<unknown>) => {
    let acted: Promise<unknown> | undefined
    const askSecret = async () => {
      acted ??= colleague()
      await acted
      return 'outra senha comprida'
    }
    const env = { TRANCA_ADDRESSES: cluster.addresses.join(','), XDG_STATE_HOME: directory }
    return run(['user', ...args], { ...memoryIo(env, () => Date.now()), askSecret })
  }
  const add = (role: string) => user('add', 'bia', '--role', role, ...good)
  const remove = () => user('remove', 'bia')
  const roles = async () => (await people()).map(({ role }) => role)
  t.equal(await overtaken(['add', 'bia', '--role', 'monitor'], () => add('admin')), 2)
  t.strictSame(await roles(), ['admin'])
  t.equal(await overtaken(['passwd', 'bia'], () => remove().then(() => add('monitor'))), 0)
  t.strictSame(await roles(), ['monitor'])
  t.equal(await overtaken(['passwd', 'bia'], remove), 2)
  t.strictSame(await roles(), [])
})
