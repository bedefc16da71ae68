import type { ExtraRoute } from '@tranca/gateway'
import { badField, HttpError } from '@tranca/http'
import { expect } from '@tranca/messages'
import { EMPTY_CELLS, ROLES, WORD_STATES } from '@tranca/tool/internal'
import { listOptions, type SettlementStart, uploadLimits } from '../../api/settlement.ts'
import { objectIn, textIn, wholeIn } from './fields.ts'
import { type Caller, numbersRoute, PageProblem, say } from './problems.ts'
import { SettlementProcess } from './settlement-process.ts'

/** The idle time after which another person may replace a settlement. */
const RESERVED_MS = 120_000
const MIB = 2 ** 20
/** The size limit of the request that starts a settlement. That request has the names of all files. */
const START_SIZE_MAX = 4 * MIB

/** Returns the routes that upload files, make a plan and apply it. A gateway runs one settlement at a time. */
export function settlementRoutes(): readonly ExtraRoute[] {
  let current: SettlementProcess | undefined
  let isOfTenant = false
  const find = (id: unknown, person: string): SettlementProcess => {
    if (current === undefined || current.id !== id || current.person !== person)
      throw new PageProblem(410, say('planGone'))
    return current
  }
  return [
    numbersRoute('POST', 'start', 'namespace', async (visit, caller) => {
      const person = await personOf(caller, 'keyUser')
      const start = startIn(await visit.json(START_SIZE_MAX))
      const { isLimited, namespaces } = await caller.rights()
      // A tenant's settlement gives way to the provider's at once. A tenant can only view a plan, and must not block
      // repairs.
      const givesWay = isOfTenant && !isLimited
      if (
        !givesWay &&
        current?.hasEnded === false &&
        current.person !== person &&
        current.idleMs < RESERVED_MS
      )
        throw new PageProblem(409, isLimited ? say('inUseByOther') : say('inUse', { name: current.person }))
      current?.end()
      current = new SettlementProcess(person, start)
      isOfTenant = namespaces !== undefined
      return { id: current.id }
    }),
    numbersRoute('POST', 'upload', 'namespace', async (visit, caller) => {
      const person = await personOf(caller, 'keyUser')
      const { id, file, offset, base64 } = await visit.json()
      const chunk = { file: wholeIn('file', file), ...chunkIn(offset, base64) }
      return find(id, person).call('upload', chunk, caller.admin)
    }),
    numbersRoute('POST', 'plan', 'namespace', async (visit, caller) => {
      const person = await personOf(caller, 'keyUser')
      const { id, answers: given, offset, base64, picked } = await visit.json()
      const answers = Object.fromEntries(
        Object.entries(objectIn('answers', given)).map(([key, value]) => [key, textIn('answers', value)]),
      )
      const input = {
        answers,
        language: visit.language,
        chunk: base64 === undefined ? undefined : chunkIn(offset, base64),
        picked: picked === undefined ? undefined : [picked].flat().map((at) => wholeIn('picked', at)),
      }
      return find(id, person).call('plan', input, caller.admin)
    }),
    numbersRoute('POST', 'apply', 'namespace', async (visit, caller) => {
      const owner = await personOf(caller, 'admin')
      const { id, version, reason } = await visit.json()
      const input = {
        version: wholeIn('version', version),
        reason: textIn('reason', reason),
        owner,
        language: visit.language,
      }
      const settlement = find(id, owner)
      const applied = await caller.withSession(
        (session) => settlement.call('apply', input, session),
        settlement.namespace,
        visit,
      )
      settlement.end()
      return applied
    }),
    numbersRoute('POST', 'discard', 'namespace', async (visit, caller) => {
      const person = await personOf(caller, 'keyUser')
      find((await visit.json()).id, person).end()
    }),
  ]
}

/**
 * Returns the caller's name if they have the role. The members check each step too, but an upload costs memory, and a
 * plan must not stop halfway for lack of a role.
 */
async function personOf(caller: Caller, needs: 'keyUser' | 'admin'): Promise<string> {
  const { name, role } = await caller.principal()
  if (role !== needs && role !== 'admin')
    throw new HttpError(403, 'denied', `only for the role ${needs}`, { role, needs })
  return name || 'monitor'
}

function chunkIn(offset: unknown, base64: unknown): { offset: number; bytes: Buffer } {
  const bytes = Buffer.from(String(base64), 'base64')
  if (bytes.length === 0 || bytes.toString('base64') !== base64) throw badField('base64', base64, 'base64')
  return { offset: wholeIn('offset', offset), bytes }
}

function startIn({
  namespace,
  options,
  files: given = [],
  ageMs = 0,
  isInteractive,
  showsColumns,
  columns,
  ignored = [],
  emptyCells,
  statuses,
}: Readonly<Record<string, unknown>>): SettlementStart {
  if (!Array.isArray(given)) throw badField('files', given, '[{name, size}]')
  const files = given.map((file) => {
    const { name, size } = objectIn('files', file)
    return { name: textIn('files.name', name), size: wholeIn('files.size', size) }
  })
  const { filesMax } = uploadLimits
  const sizeMax = isInteractive === true ? uploadLimits.sizeMax : uploadLimits.keptSizeMax
  const size = files.reduce((sum, file) => sum + file.size, 0)
  if (size > sizeMax || files.length > filesMax)
    throw new PageProblem(
      413,
      say('tooLarge', { size: Math.ceil(size / MIB), count: files.length, sizeMax: sizeMax / MIB, filesMax }),
    )
  const chosen = objectIn('options', options)
  const texts = listOptions.map((option) => [option, textIn(option, chosen[option]).trim()])
  return {
    namespace: textIn('namespace', namespace),
    options: Object.fromEntries(texts.filter(([, text]) => text !== '')),
    files,
    ageMs: wholeIn('ageMs', ageMs),
    isInteractive: isInteractive === true,
    showsColumns: showsColumns === true,
    columns: Object.fromEntries(
      Object.entries(objectIn('columns', columns)).map(([role, title]) => [
        oneOf('columns', role, ROLES),
        textIn(`columns.${role}`, title),
      ]),
    ),
    ignored: [ignored].flat().map((title) => textIn('ignored', title)),
    emptyCells: emptyCells === undefined ? undefined : oneOf('emptyCells', emptyCells, EMPTY_CELLS),
    statuses: Object.fromEntries(
      Object.entries(objectIn('statuses', statuses)).map(([word, state]) => [
        word,
        oneOf('statuses', state, WORD_STATES),
      ]),
    ),
  }
}

function oneOf<Option extends string>(field: string, value: unknown, options: readonly Option[]): Option {
  const found = options.find((option) => option === value)
  if (found === undefined) throw badField(field, value, expect('anyOf', { options }))
  return found
}
