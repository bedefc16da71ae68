import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { succeed } from '../package/shell.ts'

export const INSTALLATION = 'erp'
const SIGNATURE = ['--signed-by', 'the customer', '--document', '1']

const order = {
  format: 1,
  customer: { id: 'DRILL', name: 'Production drill' },
  installationId: INSTALLATION,
  months: 4,
  utcOffsetMinutes: -180,
  products: [{ id: 4000, quantity: 20 }],
}

/** The ERP's vendor: `tranca-vendor` of a checkout, in a folder of its own. */
export class Vendor {
  readonly #checkout: string
  readonly #folder: string
  #hasLicense = false

  constructor(checkout: string, folder: string) {
    this.#checkout = checkout
    this.#folder = folder
  }

  /** Writes `order.json`, and the key pair with `vendor-public.pem`. */
  async prepare(): Promise<void> {
    mkdirSync(this.#folder, { recursive: true })
    writeFileSync(this.path('order.json'), JSON.stringify(order))
    await this.run('keypair', '--out', '.')
  }

  path(file: string): string {
    return join(this.#folder, file)
  }

  /** Answers a request for TPMs with a license key, and returns the path of the key. */
  async answer(request: string): Promise<string> {
    const license = this.#hasLicense ? ['--installation', INSTALLATION] : ['--order', 'order.json']
    const term = [...SIGNATURE, '--file', request.replace(/\.json$/, '.term.txt')]
    await this.run(
      'hardlock',
      'answer',
      '--request',
      request,
      ...license,
      ...term,
      '--out',
      'answer.json',
      '--force',
    )
    this.#hasLicense = true
    return this.path('answer.json')
  }

  run(...args: readonly string[]): Promise<string> {
    const program = join(this.#checkout, 'packages/vendor/bin/tranca-vendor.js')
    const env = {
      TRANCA_VENDOR_PRIVATE_KEY: 'vendor-private.pem',
      TRANCA_VENDOR_REGISTER: 'register.json',
      TRANCA_VENDOR_CATALOG: join(this.#checkout, 'packages/vendor/catalog-field.json'),
    }
    return succeed(process.execPath, [program, ...args], { cwd: this.#folder, env })
  }
}
