// The manual's table of limits is that of the code. `TRANCA_UPDATE=1` writes it anew.
import { readFileSync, writeFileSync } from 'node:fs'
import { limitTable } from '@tranca/ledger/internal'
import t from 'tap'
import { limits } from '../src/limits.ts'

const table = {
  ...limitTable,
  principalSessionsMax: { max: limits.principalSessionsMax, of: 'principal', beyond: 'refused' },
  principalLeasesMax: { max: limits.principalLeasesMax, of: 'principal', beyond: 'refused' },
  connectionsMax: { max: limits.connectionsMax, of: 'member', beyond: 'refused' },
  tokensMax: { max: limits.tokensMax, of: 'member', beyond: 'refused' },
  rightsMax: { max: limits.rightsMax, of: 'member', beyond: 'refused' },
  watchEventsMax: { max: limits.watchEventsMax, of: 'member', beyond: 'oldestGo' },
} as const
type Row = (typeof table)[keyof typeof table]

/** In English and in Portuguese. */
const words: Record<keyof typeof table | Row['of'] | Row['beyond'] | 'head', readonly [string, string]> = {
  head: ['what | at most | counted for | beyond it', 'o quê | no máximo | contado para | além disso'],
  request: ['a request', 'um pedido'],
  session: ['a session', 'uma sessão'],
  name: ['a lock, semaphore or product', 'uma trava, semáforo ou produto'],
  sequence: ['a sequence', 'uma sequência'],
  namespace: ['a namespace', 'um namespace'],
  principal: ['a certificate or token', 'um certificado ou token'],
  member: ['a member', 'um membro'],
  cluster: ['the cluster', 'o cluster'],
  refused: ['refused', 'recusado'],
  oldestGo: ['the oldest go', 'os mais antigos saem'],
  cut: ['the answer says that there are more', 'a resposta diz que há mais'],
  later: ['the rest follows within seconds', 'o resto segue em segundos'],
  skipped: ['not done', 'não é feito'],
  namesMax: [
    'locks, codes, semaphores, sequences, counters: of each',
    'travas, códigos, semáforos, sequências, contadores: de cada',
  ],
  sessionsMax: ['sessions, lock leases: of each', 'sessões, travas com prazo: de cada'],
  doubtsMax: [
    'numbers in doubt, and open numbers of a database',
    'números em dúvida, e números abertos de um banco de dados',
  ],
  floorsMax: [
    'last numbers of sequences that a restore has lost',
    'últimos números de sequências que uma restauração perdeu',
  ],
  surveyedMax: [
    'held counters that are looked up in `tranca_numbers`',
    'contadores retidos que são procurados em `tranca_numbers`',
  ],
  closuresMax: ['removed or closed names', 'nomes removidos ou fechados'],
  patternsMax: [
    'those of them with `*`, a company or a branch',
    'dentre eles, os que têm `*`, empresa ou filial',
  ],
  jumpMax: [
    'numbers that a client skips at once, by default',
    'números que um cliente pula de uma vez, por padrão',
  ],
  queueLengthMax: ['waiting requests', 'pedidos em espera'],
  answersPerSessionMax: [
    'requests under way; over HTTP, commands in a minute',
    'pedidos em andamento; por HTTP, comandos em um minuto',
  ],
  locksPerRequestMax: ['locks', 'travas'],
  jobWaitSeconds: ['seconds of waiting for that work', 'segundos de espera por esse trabalho'],
  deadlockStepsMax: ['steps of the search for a deadlock', 'passos da busca por um deadlock'],
  stepMax: [
    'counters held, accepted, copied, recounted or upgraded; holdings of ended sessions; numbers of a released owner',
    'contadores retidos, aceitos, copiados, recontados ou atualizados; posses de sessões encerradas; números de um dono liberado',
  ],
  listMax: ['rows of a list', 'linhas de uma lista'],
  entriesShownMax: ['waiters or reservations that are named', 'esperas ou reservas citadas'],
  holdersShownMax: ['holders that are named', 'detentores citados'],
  clientsMax: ['clients with a certificate or token', 'clientes com certificado ou token'],
  usersMax: ['users of the monitor', 'usuários do monitor'],
  sitesMax: ['sites', 'filiais'],
  rulesMax: ['rules for licenses', 'regras de licenças'],
  acceptedMax: ['namespaces accepted after a restore', 'namespaces aceitos após uma restauração'],
  allFloorsMax: [
    'last numbers of sequences that a restore has lost',
    'últimos números de sequências que uma restauração perdeu',
  ],
  settlementsMax: [
    'settled numbers for which `sequence lookup` says who and when',
    'números resolvidos para os quais `sequence lookup` diz quem e quando',
  ],
  historyMax: ['lines of the history', 'linhas do histórico'],
  unsentMax: ['lines that wait for the log server', 'linhas que esperam pelo servidor de logs'],
  usageDays: ['days of license usage, by default', 'dias de uso de licenças, por padrão'],
  usageRowsMax: [
    'rows of license usage; fewer with a heap below 4 GiB',
    'linhas de uso de licenças; menos com um heap abaixo de 4 GiB',
  ],
  denialsMax: ['refused check-outs', 'pedidos de licença recusados'],
  principalSessionsMax: ['sessions', 'sessões'],
  principalLeasesMax: ['lock leases', 'travas com prazo'],
  connectionsMax: ['connections of clients', 'conexões de clientes'],
  tokensMax: ['tokens in the configuration', 'tokens na configuração'],
  rightsMax: ['entries of `access.rights`', 'entradas de `access.rights`'],
  watchEventsMax: ['events for watches that resume', 'eventos para observações retomadas'],
}

const place = /(?<=<!-- made from limits.ts -->\n\n).*?(?=\n\n<!-- end -->)/s

for (const [language, [path, locale]] of [
  ['limits.md', 'en'],
  ['pt-BR/limites.md', 'pt-BR'],
].entries()) {
  t.test(`${path} has every limit`, async (t) => {
    const say = (key: string) => words[key as keyof typeof words][language]
    const rows = Object.entries(table).map(
      ([name, { max, of, beyond }]) =>
        `| ${say(name)} | ${max.toLocaleString(locale)} | ${say(of)} | ${say(beyond)} |`,
    )
    const text = [`| ${say('head')} |`, '|---|---:|---|---|', ...rows].join('\n')
    const page = new URL(`../../../../../docs/${path}`, import.meta.url)
    if (process.env.TRANCA_UPDATE)
      writeFileSync(
        page,
        readFileSync(page, 'utf8').replace(place, () => text),
      )
    t.equal(place.exec(readFileSync(page, 'utf8'))?.[0], text)
  })
}
