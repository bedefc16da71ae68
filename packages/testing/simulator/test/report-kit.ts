// Makes up the invoice reports of ERPs, each with its own titles, status words and layout, and a person who knows what
// such a report means.
import type { Random } from '@tranca/tool'
import type { Sentence } from '@tranca/tool/sentences'

export const FATES = ['authorized', 'canceled', 'rejected', 'unsent', 'voided'] as const
export type Fate = (typeof FATES)[number]
export const SPLITS = ['series', 'model', 'issuer', 'company'] as const
export type Split = (typeof SPLITS)[number]

/** `foreign` says in what an invoice of another numbering differs from the company's own. */
export interface Invoice {
  readonly number: number
  readonly fate: Fate
  readonly foreign?: Split
}

export const STATES = {
  authorized: 'document',
  canceled: 'document',
  voided: 'voided',
  rejected: 'rejected',
  unsent: 'unanswered',
} as const

const WORDS: Record<Fate, string[]> = {
  authorized: ['Autorizada', 'Aprovada', 'Emitida', 'OK', '00', 'A', '100'],
  canceled: ['Cancelada', 'Estornada', '02', 'C', '101'],
  rejected: ['Rejeitada', 'Erro', 'Recusada', 'R', '300', ''],
  unsent: ['Não enviada', 'Em digitação', 'Gravada', 'D'],
  voided: ['Inutilizada', 'Inutilização', 'Anulada', '05', 'I'],
}
const TITLES: Record<Split | 'status', string[]> = {
  status: ['Situação', 'Status NF-e', 'COD_SIT', 'Fase', 'Posição', 'Estado', 'Obs'],
  series: ['Série', 'Sér.', 'Talão', 'Bloco', 'PDV'],
  model: ['Modelo', 'Espécie', 'Tipo'],
  issuer: ['CNPJ Emitente', 'Estabelecimento', 'CNPJ', 'Origem', 'Filial', 'Loja'],
  company: ['Empresa', 'Grupo', 'Coligada'],
}
/** The company's own value comes first. */
const VALUES: Record<Split, [string, string][]> = {
  series: [
    ['1', '2'],
    ['001', '900'],
    ['A', 'U'],
  ],
  model: [
    ['55', '65'],
    ['NF-e', 'NFC-e'],
    ['Nota', 'Cupom'],
  ],
  issuer: [
    ['11.222.333/0001-81', '11.222.333/0002-62'],
    ['Matriz', 'Filial Sul'],
    ['1', '2'],
  ],
  company: [['01', '02']],
}

const money = (random: Random) => `${random.integer(1, 9_999)},${random.integer(10, 99)}`
const day = (random: Random) => `${random.integer(10, 28)}/12/2026`
const among =
  (...values: string[]) =>
  (random: Random) =>
    random.pick(values)
const person = (random: Random) =>
  `${random.pick(['Padaria', 'Mercado', 'Oficina', 'Farmácia'])} ${random.pick(['Sol', 'Lua', 'Rio', 'Mar'])} Ltda`

/** Dates, names and amounts. */
export const PLAIN_COLUMNS: Record<string, (random: Random) => string> = {
  Emissão: day,
  'Data Saída': day,
  Vencimento: day,
  Cliente: person,
  'Razão Social': person,
  Transportadora: person,
  Vendedor: among('Ana', 'Bia', 'Caio'),
  'Valor Total': money,
  'Vl. Produtos': money,
  'Base ICMS': money,
  ICMS: money,
  IPI: among('0,00', '12,50'),
  Desconto: among('0', '5', '10'),
  Seguro: among('0,00', '9,90'),
  Outras: money,
}
export const OTHER_COLUMNS: Record<string, (random: Random) => string> = {
  UF: among('SP', 'RJ', 'MG'),
  Município: among('Santos', 'Niterói', 'Uberaba'),
  CFOP: among('5102', '6102', '5405'),
  'Natureza da Operação': among('Venda', 'Remessa', 'Devolução'),
  'Cond. Pagto': among('À vista', '30 dias', '30/60'),
  'Status Financeiro': among('Pago', 'Em aberto', 'Pendente'),
  Frete: among('CIF', 'FOB'),
  Pedido: (random) => String(random.integer(10_000, 99_999)),
  'CNPJ/CPF': (random) => `${random.integer(10, 99)}.${random.integer(100, 999)}.000/0001-00`,
  Canal: among('Balcão', 'Site', 'Telefone'),
  Impressa: among('S', 'N'),
  Moeda: among('BRL'),
  Observação: among('', '', '', 'Entregar à tarde'),
  'Centro de Custo': among('1.01', '1.02'),
  Finalidade: among('Normal', 'Normal', 'Complementar'),
}

const nonsense = (random: Random) =>
  `Z${Array.from({ length: random.integer(2, 5) }, () => random.pick(['ka', 'zu', 'wy', 'xe', 'qo'])).join('')}`

export class Report {
  readonly text: string
  /** How many questions the person has answered. */
  questions = 0
  readonly #roles = new Map<string, string>()
  readonly #own = new Map<string, string>()
  readonly #fates = new Map<string, Fate>()

  /**
   * @param extra the titles of further columns
   * @param isOrdinary the titles and words are the usual ones
   */
  constructor(random: Random, invoices: readonly Invoice[], extra: readonly string[], isOrdinary = false) {
    const pick = (usual: readonly string[]) =>
      isOrdinary ? usual[0]! : random.chance(0.25) ? nonsense(random) : random.pick(usual)
    const unique = (make: () => string, taken: Map<string, unknown>): string => {
      const text = make()
      return taken.has(text) ? unique(make, taken) : text
    }
    const columns: [string, string[]][] = [['Nota Fiscal', invoices.map(({ number }) => String(number))]]
    const words = FATES.map((fate) => {
      const word = unique(() => pick(WORDS[fate]), this.#fates)
      this.#fates.set(word, fate)
      return word
    })
    const add = (role: keyof typeof TITLES, cells: string[]) => {
      const title = unique(() => pick(TITLES[role]), this.#roles)
      this.#roles.set(title, role)
      columns.push([title, cells])
      return title
    }
    if (invoices.some(({ fate }) => STATES[fate] !== 'document') || random.chance(0.5))
      add(
        'status',
        invoices.map(({ fate }) => words[FATES.indexOf(fate)]!),
      )
    for (const role of SPLITS) {
      if (!invoices.some(({ foreign }) => foreign === role) && random.chance(0.6)) continue
      const [own, other] = random.pick(VALUES[role])
      const cells = invoices.map(({ foreign }) => (foreign === role ? other : own))
      const isOnce = !isOrdinary && random.chance(0.3)
      this.#own.set(
        add(
          role,
          cells.map((cell, row) => (isOnce && cell === cells[row - 1] ? '' : cell)),
        ),
        own,
      )
    }
    for (const title of extra)
      columns.push([title, invoices.map(() => (PLAIN_COLUMNS[title] ?? OTHER_COLUMNS[title]!)(random))])
    const order = random.sample(columns, columns.length)
    const lines = [
      order.map(([title]) => title),
      ...invoices.map((_, row) => order.map(([, cells]) => cells[row])),
    ]
    this.text = lines.map((cells) => `${cells.join(';')}\n`).join('')
  }

  /** Answers a question about the report truthfully. */
  readonly ask = async (
    { code, values }: Sentence,
    offered: readonly (Sentence | string)[],
  ): Promise<number> => {
    this.questions += 1
    const codes = offered.map((one) => (typeof one === 'string' ? one : one.code))
    if (code === 'roleQuestion') return codes.indexOf(this.#roles.get(values.title as string)!)
    if (code === 'whichValue') return codes.indexOf(this.#own.get(values.title as string)!)
    if (code === 'wordQuestion') {
      const { code: about, values: place } = values.text as Sentence
      return codes.indexOf(
        about === 'emptyCell' ? 'above' : STATES[this.#fates.get((place.word ?? '') as string)!],
      )
    }
    const titles = (offered as Sentence[]).map((one) => ((one.values.column as Sentence) ?? one).values.title)
    const at = titles.findIndex((title) => this.#roles.has(title as string))
    return at === -1 ? codes.indexOf('noneMatters') : at
  }
}
