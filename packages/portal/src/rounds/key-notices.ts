import { lackingClusters, recordKeys } from '../installations/key-standing.ts'
import { signersOf } from '../installations/signers.ts'
import { tell } from '../mail/tell.ts'
import type { Service } from '../service.ts'

/** Writes to the people of each cluster that cannot follow the vendor's newest key: once, and again when it is cut off. */
export async function warnOfVendorKey(service: Service): Promise<void> {
  const { store, now } = service
  const signers = await signersOf(service)
  const { keyId } = signers[0]!
  await recordKeys(store.db, signers, now())
  for (const cluster of await lackingClusters(service, signers)) {
    const { installation, alias, customer, remedy, isCutOff } = cluster
    if (remedy === 'none') continue
    const template = isCutOff ? 'keyCutOff' : 'keyConfigure'
    const keyNotice = `${keyId} ${template}`
    await store.change(async (tx) => {
      const { numUpdatedRows } = await tx
        .updateTable('installations')
        .set({ keyNotice })
        .where('id', '=', installation)
        .where('keyNotice', '!=', keyNotice)
        .executeTakeFirst()
      if (numUpdatedRows > 0n) await tell(service, tx, customer, template, { installation, alias })
    })
  }
}
