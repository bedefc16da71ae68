import { OdooError, Session } from './rpc.ts'
import type { OdooServer } from './server.ts'
import { MODULE, type Site } from './site.ts'

/** The addon `drill_work` reads the first two fields. */
interface Work {
  readonly workMs?: number
  readonly fails?: boolean
  readonly lang?: string
  /** The order draws no number. */
  readonly name?: string
}

/** What people do on one server of Odoo. */
export class Office {
  readonly #site: Site
  #session!: Session
  #customer!: number
  #product!: number

  private constructor(site: Site) {
    this.#site = site
  }

  static async open(site: Site, server: OdooServer): Promise<Office> {
    const office = new Office(site)
    office.#session = await Session.signIn(server, site.password)
    office.#customer = await office.#session.call('res.partner', 'create', [{ name: 'Customer' }])
    office.#product = await office.#session.call('product.product', 'create', [{ name: 'Product' }])
    return office
  }

  /** Saves a sales order with one line, and returns its id. */
  order({ name, ...context }: Work = {}): Promise<number> {
    const order = { name, partner_id: this.#customer, order_line: [[0, 0, { product_id: this.#product }]] }
    return this.#session.call('sale.order', 'create', [order], { context })
  }

  /** Uploads a file of orders, and presses "Test" and then "Import". Returns their ids. */
  async testAndImport(count: number): Promise<number[]> {
    const file = { res_model: 'sale.order', file: `${this.#customer}\n`.repeat(count), file_type: 'text/csv' }
    const dialog = await this.#session.call('base_import.import', 'create', [file])
    const args = [dialog, ['partner_id/.id'], [], { quoting: '"', separator: ',', encoding: 'utf-8' }]
    const press = async (dryrun: boolean): Promise<number[]> => {
      const { ids, messages } = await this.#session.call<{ ids?: number[]; messages: unknown }>(
        'base_import.import',
        'execute_import',
        args,
        { dryrun },
      )
      if (ids?.length !== count) throw new OdooError('the import', JSON.stringify(messages))
      return ids
    }
    await press(true)
    return press(false)
  }

  /** Saves the form of the orders' sequence. */
  async editSequence(values: object): Promise<void> {
    const ids = await this.#find('ir.sequence', 'code', 'sale.order')
    await this.#session.call('ir.sequence', 'web_save', [ids, values, { number_next_actual: {} }])
  }

  /** The steps of the README. */
  async adoptTranca(): Promise<void> {
    await this.#session.call('ir.module.module', 'update_list', [])
    await this.#pressOnModule('button_immediate_install')
    const form = await this.#session.call('res.config.settings', 'create', [this.#site.settings])
    await this.#session.call('res.config.settings', 'execute', [form])
    await this.editSequence({ tranca_enabled: true })
  }

  uninstallTranca(): Promise<void> {
    return this.#pressOnModule('button_immediate_uninstall')
  }

  async addLanguage(code: string): Promise<void> {
    await this.#session.call('res.lang', 'write', [
      await this.#find('res.lang', 'code', code),
      { active: true },
    ])
  }

  async #pressOnModule(button: string): Promise<void> {
    await this.#session.call('ir.module.module', button, [
      await this.#find('ir.module.module', 'name', MODULE),
    ])
  }

  #find(model: string, field: string, value: string): Promise<number[]> {
    return this.#session.call(model, 'search', [[[field, '=', value]]], { context: { active_test: false } })
  }
}
