import { sharesOf, totalOf } from '@tranca/vendor/shares'
import type { InstallationType, Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { invalid, refusal, unknown } from '../refusals.ts'
import type { Service } from '../service.ts'
import type { Tx } from '../store/store.ts'
import { mustBeAsSeen } from '../versions.ts'
import { type ContractRow, type StoredContract, sharedContract, undistributedOf, usesOf } from './shares.ts'
import { endWholeContract, giveWholeContract, wholeCandidatesOf, wholeHolderOf } from './whole-contract.ts'

type Cells = Question<'distribute'>['cells']

/**
 * Changes how a contract's units are distributed to its installations. `cells` sets units by hand, after which no
 * installation follows the contract automatically. `wholeContractTo` gives one installation all units, now and after
 * each change of the contract. The caller must have locked the contract.
 *
 * @returns the contract with its new version
 */
export async function distribute(
  service: Service,
  tx: Tx,
  contract: ContractRow,
  { version, cells, wholeContractTo }: Omit<Question<'distribute'>, 'contract' | 'preview'>,
  by: string,
): Promise<ContractRow> {
  if (contract.modality === 'legacy') {
    throw refusal('legacyContract', `the units of contract ${contract.id} cannot be distributed`, {
      value: contract.id,
    })
  }
  mustBeAsSeen('the distribution', 'version', version, contract.version)
  const shared = await sharedContract(tx, contract, service.now())
  const moves = []
  for (const product of new Set(cells.map((cell) => cell.product))) {
    const own = cells.filter((cell) => cell.product === product)
    moves.push(...(await distributeProduct(tx, shared, product, own)))
  }
  if (cells.length > 0) await endWholeContract(tx, contract.id)
  if (wholeContractTo !== undefined) {
    await chooseWholeContract(tx, await sharedContract(tx, contract, service.now()), wholeContractTo)
  }
  const next = { ...contract, version: version + 1 }
  await tx.updateTable('contracts').set({ version: next.version }).where('id', '=', contract.id).execute()
  const changes = cells.map(
    ({ installation, use, product, units }) => `${installation} ${use} ${product}: ${units}`,
  )
  const entry = { by, customer: contract.customer, target: contract.id }
  if (cells.length > 0 || wholeContractTo === undefined) {
    await record(tx, { ...entry, action: 'distribute', detail: { changes, moves } }, service.now())
  }
  if (wholeContractTo !== undefined) {
    await record(
      tx,
      { ...entry, action: 'giveWholeContract', detail: { installation: wholeContractTo } },
      service.now(),
    )
  }
  return next
}

/**
 * Gives a new installation all units that are not distributed. With `takesWholeContract`, it also gets those of later
 * changes to the contract, if no other installation has units. The caller must have locked the contract.
 */
export async function distributeFreeUnits(
  service: Service,
  tx: Tx,
  contract: ContractRow,
  wish: { readonly id: string; readonly type: InstallationType; readonly takesWholeContract: boolean },
  by: string,
): Promise<void> {
  const { id: installation, type, takesWholeContract } = wish
  const [use] = usesOf(type)
  if (use === undefined) return
  const shared = await sharedContract(tx, contract, service.now())
  const cells = undistributedOf(shared).map(({ product, units }) => ({ installation, use, product, units }))
  const isWhole = takesWholeContract && wholeCandidatesOf(shared).some(({ id }) => id === installation)
  if (cells.length === 0 && !isWhole) return
  const question = { version: contract.version, cells, ...(isWhole && { wholeContractTo: installation }) }
  await distribute(service, tx, contract, question, by)
}

/**
 * Gives an installation all license units of the contract, now and after each change of the contract. Throws if another
 * installation would lose units.
 */
async function chooseWholeContract(tx: Tx, contract: StoredContract, installation: string): Promise<void> {
  const holder = [wholeHolderOf(contract), ...wholeCandidatesOf(contract)].find(
    (one) => one?.id === installation,
  )
  if (holder === undefined) {
    const expected = 'an installation of this contract, while no other one has units'
    throw invalid('wholeContractTo', installation, expected)
  }
  await giveWholeContract(tx, contract, holder)
}

/**
 * Stores the new shares of one product. Cells that are not named keep the shares that the grid shows, even if these
 * have shrunk with the contract.
 */
async function distributeProduct(tx: Tx, contract: StoredContract, id: number, cells: Cells) {
  const { installations } = contract
  const product = contract.products.find((one) => one.id === id)
  if (product === undefined) throw unknown('product', String(id))
  const shares = [...sharesOf(contract, product)]
  const moves = cells.map(({ installation, use, units }) => {
    const at = installations.findIndex((one) => one.id === installation && one.role !== 'gone')
    if (at < 0) throw unknown('installation', installation)
    const { type, alias } = installations[at]!.row
    if (!usesOf(type).includes(use)) {
      throw refusal('wrongState', `${installation} has no ${use}`, {
        field: 'use',
        value: use,
        expected: type,
      })
    }
    const from = shares[at]![use]
    shares[at] = { ...shares[at]!, [use]: units }
    return { alias, use, product: id, name: product.name, from, to: units }
  })
  const sum = shares.reduce((total, share) => total + totalOf(share), 0)
  if (sum > product.quantity) {
    const detail = {
      field: `product ${id}`,
      value: String(sum),
      expected: `at most ${product.quantity}`,
      product: id,
    }
    throw refusal('contractExceeded', `product ${id}: ${sum} of ${product.quantity} units`, detail)
  }
  for (const [at, { id: installation, role, distributed }] of installations.entries()) {
    const share = shares[at]!
    const { production = 0, development = 0 } = distributed.find((one) => one.id === id) ?? {}
    if (role !== 'counted' || (share.production === production && share.development === development)) continue
    await tx
      .insertInto('shares')
      .values({ installation, product: id, ...share })
      .onConflict((conflict) => conflict.columns(['installation', 'product']).doUpdateSet(share))
      .execute()
  }
  return moves
}
