import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { softHardlockFolder } from '@tranca/dev-cluster'
import { addMonths, dayOf } from '@tranca/license-key'
import { fieldCatalog, run } from '@tranca/vendor'
import type { LicensesPlan } from '../workload/license-plan.ts'

/** Longer than anybody keeps the data of a demonstration. */
const HARDLOCK_MONTHS = 60

/**
 * The vendor of the demonstration: a folder with key pair, order and register, as `tranca-vendor` uses them. The
 * register is kept as long as the data of the cluster, so that serial numbers continue to grow.
 */
export class DemoVendor {
  readonly #directory: string
  readonly #folder: string

  constructor(directory: string) {
    this.#directory = directory
    this.#folder = join(directory, 'vendor')
  }

  /** The file with the public key. A new key pair is made if there is none. */
  async publicKeyFile(): Promise<string> {
    const file = join(this.#folder, 'vendor-public.pem')
    if (!existsSync(file)) {
      mkdirSync(this.#folder, { recursive: true })
      await this.#run(['keypair', '--out', this.#folder])
    }
    return file
  }

  /**
   * Issues a license for the contract with the next serial number, and returns the text of the key file. Each member
   * gets a simulated hardlock in its folder, and the license lists these. Without its hardlock, no member may lead.
   *
   * @param members the names of the members
   */
  async issue(plan: LicensesPlan, members: readonly string[] = []): Promise<string> {
    const key = await this.#issue(plan)
    const missing = members.filter((member) => !existsSync(this.#hardlock(member)))
    for (const member of missing) {
      await this.#run([
        ...['hardlock', 'program', '--installation', plan.installationId],
        ...['--register', join(this.#folder, 'register.json')],
        ...['--soft', member, '--soft-until', addMonths(dayOf(Date.now(), 0), HARDLOCK_MONTHS)],
        ...['--out', this.#hardlock(member)],
      ])
    }
    return missing.length > 0 ? this.#issue(plan) : key
  }

  #hardlock(member: string): string {
    return join(softHardlockFolder(this.#directory, member), `${member}.hardlock`)
  }

  async #issue({ installationId, products }: LicensesPlan): Promise<string> {
    const order = join(this.#folder, 'order.json')
    const customer = { id: 'DEMO-0001', name: 'Demonstration' }
    const contract = { format: 1, customer, installationId, months: 4, utcOffsetMinutes: -180, products }
    writeFileSync(order, `${JSON.stringify(contract, undefined, 2)}\n`)
    const out = join(this.#folder, 'demo.key.json')
    await this.#run([
      'issue',
      ...['--catalog', fieldCatalog, '--order', order],
      ...['--register', join(this.#folder, 'register.json')],
      ...['--private-key', join(this.#folder, 'vendor-private.pem')],
      ...['--out', out, '--force'],
    ])
    return readFileSync(out, 'utf8')
  }

  async #run(args: readonly string[]): Promise<void> {
    let said = ''
    const sink = { write: (text: string) => (said += text) }
    const exitCode = await run(args, { stdout: sink, stderr: sink, env: {}, now: () => Date.now() })
    if (exitCode !== 0)
      throw new Error(`tranca-vendor ${args[0]} ended with exit code ${exitCode}: ${said.trim()}`)
  }
}
