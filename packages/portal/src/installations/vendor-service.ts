import { publicKeyOfPem } from '@tranca/license-key/activation'
import type { VendorServiceAnswer } from '../api/activation.ts'
import { nothing } from '../checks.ts'
import type { Route } from '../routes.ts'

export const vendorServiceReads: {
  readonly vendorService: Route<Record<never, string>, VendorServiceAnswer>
} = {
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
