import type { vendorKeyPtBr } from './vendor-key-pt-br.ts'

/** A change of the vendor's key, for the desk and for customers. */
export const vendorKeyEn: typeof vendorKeyPtBr = {
  lacking: {
    title: (count) => `Clusters without the newest key: ${count}`,
    trusts: 'Accepts',
    unknown: 'not known yet',
    needs: 'Needs',
    remedies: {
      none: 'nothing: it follows with its next key',
      configure: 'the public key in its configuration',
    },
    follows: 'follows',
    earlier: 'cannot follow',
    cutOff: 'cannot renew',
    foot: (following, others) =>
      `Follow by themselves: ${following}. Others: ${others}. Their customers get an e-mail. Keep the earlier key in the signing process until no others are left.`,
    cut: (shown, count) => `The list shows ${shown} of ${count}, the most urgent first.`,
  },
  vendorKey: {
    changed: (alias) => `${alias}: the vendor has changed its key`,
    cutOff: (alias) => `${alias} cannot renew: the vendor has changed its key`,
    inForce: 'The installed authorization is valid until its end.',
    configure: 'The cluster cannot take the new key by itself.',
    steps: (file) => [
      `Download ${file}, and save it beside node.yml on each member.`,
      `In node.yml, under license, set vendorPublicKey: ${file}`,
      'Restart one member at a time, and renew the authorization.',
    ],
    download: 'Download the public key',
  },
}
