import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { put } from '../../src/image.ts'
import type { Machines } from '../package/machines.ts'

/** At 10.0.0.25, as in docs/first-hour.md. */
export const OUTSIDE = 'outside25'
const PUSH = '/api/push/KEY'

/** Debian's aiosmtpd has no TLS, and keeps each mail as a file. The watcher is a web server with a log. */
const programs = {
  relay: 'python3 -m aiosmtpd --nosetuid --listen 0.0.0.0:25 --class aiosmtpd.handlers.Mailbox /root/mail',
  watcher: 'python3 -u -m http.server --directory /root/watcher 3001',
}

/** The mail relay and the watcher, on a machine that is no member. */
export class Outside {
  readonly #machines: Machines

  constructor(machines: Machines) {
    this.#machines = machines
  }

  async install(): Promise<void> {
    const machines = this.#machines
    await machines.create(OUTSIDE, { files: [] })
    put(machines.path(OUTSIDE, `watcher${PUSH}`), 'OK')
    for (const [name, program] of Object.entries(programs)) {
      const unit = ['[Service]', `ExecStart=${program}`, `StandardError=append:/root/${name}.log`, '']
      machines.addUnit(OUTSIDE, name, unit.join('\n'))
    }
    await machines.succeed(OUTSIDE, `systemctl daemon-reload && ${START_OUTSIDE}`)
  }

  /** The text of each mail that has come, by the name of its file. */
  mails(): Map<string, string> {
    const folder = this.#machines.path(OUTSIDE, 'mail/new')
    const read = (name: string) => readFileSync(`${folder}/${name}`, 'utf8').replace(/=\r?\n/g, '')
    return new Map(existsSync(folder) ? readdirSync(folder).map((name) => [name, read(name)]) : [])
  }

  /** How many signs of life have come. */
  signs(): number {
    const log = readFileSync(this.#machines.path(OUTSIDE, 'watcher.log'), 'utf8')
    return log.split(`"GET ${PUSH} HTTP/1.1" 200`).length - 1
  }
}

/** Returns when both listen. */
export const START_OUTSIDE = `systemctl start relay watcher &&
  until [ "$(ss -Hltn '( sport = 25 or sport = 3001 )' | wc -l)" = 2 ]; do sleep 0.2; done`
