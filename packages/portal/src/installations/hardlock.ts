import { type Hardlock, type Refusal, type Register, strikeDevice, termText, writeTerm } from '@tranca/vendor'
import type { HardlockRow } from '../api/index.ts'
import { refusal } from '../refusals.ts'
import { type Db, json, type Tx } from '../store/store.ts'
import type { ContractRow } from './authorize.ts'
import type { InstallationRow } from './state.ts'

interface Where {
  readonly installation: InstallationRow
  readonly contract: ContractRow
  readonly nowMs: number
}

/** A numbered term of responsibility for another device, to be signed. */
export async function writeCloneTerm(
  tx: Tx,
  { installation, contract, nowMs }: Where,
  device: { readonly serial: string; readonly use: 'member' | 'spare' },
): Promise<{ readonly reference: string; readonly text: string }> {
  const register = registerOf(installation, contract)
  const others = await hardlocksOf(tx, contract.customer)
  const taken = others
    .filter(({ id }) => id !== installation.id)
    .flatMap(({ hardlock }) => hardlock.terms.map(({ reference }) => reference))
  const { register: after, result } = settled(
    writeTerm({ register, installationId: installation.id, nowMs, taken, ...device }),
  )
  await keep(tx, installation.id, after)
  const customer = await tx
    .selectFrom('customers')
    .select(['id', 'name'])
    .where('id', '=', contract.customer)
    .executeTakeFirstOrThrow()
  const original = installation.hardlock!.devices[0]!.serial
  return {
    reference: result.reference,
    text: termText(result, { customer, installationId: installation.id }, original),
  }
}

/** Returns the hardlocks of a customer. After a change of an installation's id, its hardlock belongs to the new id. */
export async function hardlocksOf(
  db: Db,
  customer: string,
): Promise<readonly { readonly id: string; readonly hardlock: Hardlock }[]> {
  const rows = await db
    .selectFrom('installations')
    .select(['id', 'hardlock'])
    .where('customer', '=', customer)
    .where('state', '!=', 'released')
    .execute()
  return rows.flatMap(({ id, hardlock }) => (hardlock === null ? [] : [{ id, hardlock }]))
}

/** Strikes off a lost or stolen device, so that the next authorization does not accept it. */
export async function strikeHardlock(
  tx: Tx,
  { installation, contract, nowMs }: Where,
  device: { readonly serial: string; readonly reason: string },
): Promise<void> {
  const register = registerOf(installation, contract)
  const changed = settled(strikeDevice({ register, installationId: installation.id, nowMs, ...device }))
  await keep(tx, installation.id, changed.register)
}

export function hardlockRows(
  { id, hardlock }: Pick<InstallationRow, 'id' | 'hardlock'>,
  customerName: string,
): readonly HardlockRow[] {
  return (hardlock?.devices ?? []).map(({ serial, kind, use, struck }, at) => {
    const term = hardlock!.terms.find((one) => one.serial === serial && one.signature !== undefined)
    return {
      installation: id,
      customerName,
      serial,
      kind,
      role: at === 0 ? 'original' : use === 'spare' ? 'spare' : 'clone',
      state: struck ? 'struck' : 'valid',
      ...(term && { term: term.reference }),
    }
  })
}

/** Returns a register with only this installation, which is all that the device rules of `tranca-vendor` need. */
export function registerOf(
  { id, serial, hardlock, clones }: InstallationRow,
  { id: contractId, utcOffsetMinutes }: ContractRow,
  customer?: { readonly id: string; readonly name: string },
): Register {
  const license = {
    installationId: id,
    customer,
    utcOffsetMinutes,
  } as Register['installations'][number]['license']
  const installation = { id, contractId, serial, license, issues: [], emergencies: [], clones }
  return { format: 1, contracts: [], installations: [{ ...installation, ...(hardlock && { hardlock }) }] }
}

async function keep(tx: Tx, id: string, { installations }: Register): Promise<void> {
  const { hardlock, clones } = installations[0]!
  await tx
    .updateTable('installations')
    .set({ hardlock: json(hardlock), clones: json(clones) })
    .where('id', '=', id)
    .execute()
}

function settled<T extends { readonly ok: true }>(result: T | Refusal): T {
  if (result.ok) return result
  const { code, field, value, expected } = result
  throw refusal(code as 'noHardlock', `${field} is ${value}, expected ${expected}`, {
    field,
    value,
    expected,
  })
}
