import assert from 'node:assert/strict'
import { randomBytes, X509Certificate } from 'node:crypto'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Step, stepsOf } from '@tranca/testbed/transcript'
import { put } from '../../src/image.ts'
import { runStep } from '../package/follow.ts'
import { members, type Site } from '../production/site.ts'
import { type Drill, mailFromNow } from './act.ts'
import type { Engine } from './engine.ts'

const VOLUME = '/var/lib/engine/volume'
const DAY_MS = 86_400_000
const WEEK_MS = 7 * DAY_MS
/** With this clock, a certificate for one day is due at once. */
const EARLIER = "NODE_OPTIONS='--import=data:text/javascript,Date.now=(now=>()=>now()-72e6)(Date.now)'"

/** Three containers by the page, and what happens to containers. */
export function containerDrill(site: Site, engine: Engine, page: string): Drill {
  const { machines } = site
  const containers = new Containers(site, page)
  const docker = (name: string, args: string) => machines.succeed(name, `docker ${args}`)
  const config = (name: string, file: string) => machines.path(name, `${VOLUME}/config/${file}`)
  const leader = async () =>
    (JSON.parse(await site.tranca('status -o json')) as { leader: { name: string } }).leader.name

  const logged = (name: string, words: string) =>
    site.until(`${name} logs "${words}"`, async () => (await docker(name, 'logs tranca')).includes(words))

  async function install(): Promise<void> {
    await site.vendor.run('issue', '--order', 'order.json', '--out', 'erp.key.json')
    const { files } = engine
    await Promise.all([site.outside.install(), ...members.map((name) => machines.create(name, { files }))])
    for (const name of members) engine.install(machines, name)
    const mailed = mailFromNow(site)
    const [, example] = /```yaml\n(.*?)```/s.exec(readFileSync(join(page, '../install.md'), 'utf8'))!
    const setup = {
      'cluster.yml': example!.replace('YYYY-MM-DD', new Date(Date.now() + DAY_MS).toISOString().slice(0, 10)),
      'cluster.secret': randomBytes(32).toString('hex'),
      'ti.password': randomBytes(12).toString('hex'),
      'vendor-public.pem': readFileSync(site.vendor.path('vendor-public.pem')),
      'erp.key.json': readFileSync(site.vendor.path('erp.key.json')),
    }
    for (const name of members)
      for (const [file, content] of Object.entries(setup))
        put(machines.path(name, `/root/setup/${file}`), content, 0o600)
    containers.setNames({ n1: '10.0.0.1', n2: '10.0.0.2' })
    await containers.follow('Start', async ({ command }) => {
      if (!command.includes('--wait')) return
      // The name of n3 resolves only after its start. The cluster then forms before any command is typed.
      await logged('n3', 'none of the members')
      containers.setNames({ n3: '10.0.0.3' })
      for (const name of ['n2', 'n3']) await logged(name, 'has joined cluster')
    })
    for (const name of members) await machines.succeed(name, 'sed -i /^create-until/d setup/cluster.yml')
    await mailed(/test/i)
    assert.doesNotMatch(readFileSync(config('n3', 'node.yml'), 'utf8'), /insecure/)
    assert.match(await docker('n1', 'exec tranca cat /proc/1/status'), /^Uid:(\t5555){4}$/m)
    await containers.untilHealthy()
  }

  async function recreate(): Promise<void> {
    const old = await leader()
    const certificate = () => new X509Certificate(readFileSync(config(old, 'node.crt')))
    const { serialNumber } = certificate()
    await docker(old, `exec tranca sh -c "${EARLIER} tranca cert renew --days 1"`)
    assert.notEqual(certificate().serialNumber, serialNumber)
    await docker(old, 'compose stop')
    const history = await machines.succeed(old === 'n2' ? 'n3' : 'n2', 'tranca history -o json')
    assert.match(history, /handedOver/)
    const address = `10.0.0.3${old[1]}`
    await machines.succeed(old, `ip address flush host0 && ip address add ${address}/24 dev host0`)
    containers.setNames({ [old]: address })
    await docker(old, 'compose up -d')
    await site.until(
      'the certificate is renewed',
      async () => Date.parse(certificate().validTo) > Date.now() + WEEK_MS,
    )
    await containers.untilHealthy()
  }

  async function kill(): Promise<void> {
    await containers.killProcess('n2', 'node start')
    await containers.untilHealthy()
    // An orphan, as the endpoint for invitations is.
    await docker('n1', "exec tranca sh -c 'tail -f /dev/null >/dev/null 2>&1 &'")
    await containers.killProcess('n1', 'tail -f')
    await site.until(
      'no zombie is left',
      async () => !/^Z/m.test(await docker('n1', 'exec tranca ps -o stat')),
    )
    for (const name of members) await docker(name, 'kill tranca')
    for (const name of members) await docker(name, 'compose up -d')
    await containers.untilHealthy()
  }

  async function mistakes(): Promise<void> {
    const refusal = async (args: string) => {
      const { code, text } = await machines.run('n2', `docker ${args}`)
      assert.equal(code, 2, text)
      return text
    }
    assert.match(await refusal(`run --rm ${engine.image}`), /is not a volume/)
    await docker('n2', `compose stop && chown 0:0 ${VOLUME} && chmod 755 ${VOLUME}`)
    assert.match(await refusal('compose run --rm tranca node supervise'), /chown -R 5555:5555/)
    await machines.succeed('n2', `chown 5555:5555 ${VOLUME}`)
    await docker('n2', 'compose up -d node start --config /etc/tranca/node.yml')
    await site.until('doctor misses the supervisor', async () =>
      (await site.doctor()).bad.includes('containerUnsupervised'),
    )
    await docker('n2', 'compose stop && docker compose up -d')
    await containers.untilHealthy()
    await docker(
      'n2',
      'exec tranca kill -HUP 1 && docker exec tranca tranca support-bundle --out bundle.tar.gz',
    )
  }

  async function alarm(): Promise<void> {
    const mailed = mailFromNow(site)
    await docker('n3', "exec tranca sed -i 's/^afterMinutes: /afterMinutes: 0 #/' /etc/tranca/alarm.yml")
    for (const name of ['n1', 'n2']) await docker(name, 'compose stop')
    rmSync(machines.path('n3', `${VOLUME}/data/superblock`))
    await containers.killProcess('n3', 'node start')
    await mailed(/No member answers/)
    assert.equal((await machines.run('n3', 'docker health')).code, 3)
    await logged('n3', 'has ended (5)')
    await docker('n3', "exec tranca sed -i 's/^afterMinutes: 0 #/afterMinutes: /' /etc/tranca/alarm.yml")
    for (const name of ['n1', 'n2']) await docker(name, 'compose up -d')
    await containers.follow('Repair')
    await containers.untilHealthy()
  }

  async function replace(): Promise<void> {
    await docker('n1', 'compose down -v && docker compose up -d')
    await containers.untilHealthy()
  }

  async function restore(): Promise<void> {
    for (const name of members) await docker(name, 'compose down -v && rm /var/lib/engine/log')
    for (const name of members) await docker(name, 'compose up -d')
    await logged('n1', 'tranca restore')
    assert.match((await machines.run('n1', 'docker health')).text, /no member yet/)
    await containers.follow('Restore')
    for (const name of ['n2', 'n3']) await logged(name, 'has joined cluster')
    assert.match(await site.tranca('user list'), /^ti /m)
  }

  return {
    acts: [
      { name: 'install', isShort: true, run: install },
      { name: 'recreate the leader with another address, and renew', isShort: true, run: recreate },
      { name: 'kill processes and containers', run: kill },
      { name: 'no volume, a wrong owner, no supervisor', run: mistakes },
      { name: 'an alarm while all members are down, and a repair', run: alarm },
      { name: 'the first member on a new volume', run: replace },
      { name: 'restore on new volumes', run: restore },
    ],
    async report() {
      const logs = members.map(async (name) => {
        const { text } = await machines.run(name, 'docker logs tranca | tail -n 15 | cut -c 1-300')
        return `--- ${name}\n${text}`
      })
      return [(await machines.run('n1', 'tranca doctor')).text, ...(await Promise.all(logs))].join('\n')
    },
  }
}

/** The administrator of the containers. */
class Containers {
  readonly #site: Site
  readonly #page: string
  readonly #addresses: Record<string, string> = {}
  #lastNumber = 0

  constructor(site: Site, page: string) {
    this.#site = site
    this.#page = page
  }

  /** As a change in the DNS: running containers see it too. */
  setNames(addresses: Record<string, string>): void {
    const all = Object.entries(Object.assign(this.#addresses, addresses))
    const lines = [
      '127.0.0.1 localhost',
      ...all.map(([name, address]) => `${address} ${name}.example.com`),
      '',
    ]
    for (const name of members) writeFileSync(this.#site.machines.path(name, '/etc/hosts'), lines.join('\n'))
  }

  async follow(heading: string, before?: (step: Step) => Promise<void>): Promise<void> {
    const { machines } = this.#site
    for (const step of stepsOf(this.#page, heading)) {
      await before?.(step)
      let { command } = step
      // The drill knows that a look may be repeated only by the plain command.
      if (command.endsWith('doctor')) command = 'tranca doctor'
      // Without a terminal, the command names the index instead of asking for it.
      if (command.includes('tranca restore'))
        command += ` ${/--index \d+/.exec((await machines.run(step.machine, command)).text)}`
      await runStep(machines, { ...step, command })
    }
  }

  async killProcess(name: string, words: string): Promise<void> {
    const list = await this.#site.machines.succeed(name, 'docker exec tranca ps -o pid,args')
    const pid = Number.parseInt(list.split('\n').find((line) => line.includes(words)) ?? '', 10)
    assert.ok(pid > 1, `${name}: no process with "${words}"\n${list}`)
    await this.#site.machines.succeed(name, `docker exec tranca kill -KILL ${pid}`)
  }

  /** Each container passes its health check, `doctor` finds nothing bad, and the numbers go on. */
  async untilHealthy(): Promise<void> {
    const site = this.#site
    for (const name of members)
      await site.until(
        `${name} is healthy`,
        async () => (await site.machines.run(name, 'docker health')).code === 0,
      )
    await site.until('doctor ends with 0', async () => (await site.doctor()).code === 0)
    const number = Number(await site.tranca('sequence next invoice --kind fast'))
    assert.ok(number > this.#lastNumber, `number ${number} after ${this.#lastNumber}`)
    this.#lastNumber = number
  }
}
