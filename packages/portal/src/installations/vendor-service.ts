import { pemOfPublicKey, publicKeyOfPem } from '@tranca/license-key/activation'
import { keyIdOfLine } from '@tranca/license-key/internal'
import { SigningUnavailable } from '@tranca/vendor/signing'
import { nothing } from '../checks.ts'
import type { ReadRoutes } from '../routes.ts'
import { companyOf } from '../server/visit.ts'
import { lackingClusters, recordKeys } from './key-standing.ts'
import { signersOf } from './signers.ts'

export const vendorServiceReads: Pick<ReadRoutes, 'vendorService' | 'keyNotices'> = {
  keyNotices: {
    for: 'reader',
    check: nothing,
    answer: async (visit) => {
      const { service } = visit
      const signers = await signersOf(service).catch((error: unknown) => {
        if (!(error instanceof SigningUnavailable)) throw error
      })
      if (!signers) return { notices: [] }
      const lacking = await lackingClusters(service, signers, companyOf(visit).customer)
      const keys = lacking.length === 0 ? [] : await recordKeys(service.store.db, signers, service.now())
      // The file keeps the earlier keys that the cluster accepts, because its installed license is checked again after
      // a restart.
      const known = [
        ...keys.map(({ publicKey }) => publicKeyOfPem(publicKey)),
        ...signers[0]!.successions.map(({ predecessor }) => predecessor),
      ]
      const earlier = (keyIds: readonly string[]) =>
        [...new Set(known)].filter((key) => keyIds.includes(keyIdOfLine(key)))
      const pemOf = (keyIds: readonly string[]) =>
        signers[0]!.publicKeyPem + earlier(keyIds).map(pemOfPublicKey).join('')
      return { notices: lacking.map((one) => ({ ...one, pem: pemOf(one.keyIds) })) }
    },
  },
  vendorService: {
    for: 'reader',
    check: nothing,
    answer: async ({ service }) => {
      const { publicKeys } = await service.signer.ask('keys', {})
      return {
        url: service.settings.url,
        publicKeys: publicKeys.map(publicKeyOfPem),
        pem: publicKeys.join(''),
      }
    },
  },
}
