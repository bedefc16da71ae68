import {
  createPublicKey,
  generateKeyPairSync,
  privateDecrypt,
  publicEncrypt,
  sign,
  verify,
} from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { certificateFiles, fingerprintOf, memberFiles, writeWhole } from '@tranca/certificates'
import { rewriteFile } from '../../given-files.ts'
import type { KeptAuthority } from '../authority-folder.ts'

/**
 * The message with which one machine's certificate renewal informs the others. Its member publishes it, but cannot
 * forge it, because it is signed with the authority's key, which only root can read.
 */
export interface Notice {
  /** The fingerprint of the machine's current certificate authority. */
  readonly current: string
  /** The public key for which a new authority's key is encrypted. Its private key never leaves the machine. */
  readonly exchangeKey: string
  /** The certificate of the new authority, during a change. */
  readonly next?: string | undefined
  readonly isSwitched?: boolean | undefined
  /** The new authority's private key, encrypted for each member. */
  readonly offers?: readonly string[] | undefined
}

/** The size of the RSA key that encrypts an authority's private key. It encrypts up to 318 bytes, and 241 are needed. */
const EXCHANGE_KEY_BITS = 3_072
const oaepHash = 'sha256'

/** Signs and writes this machine's renewal notice, if its content has changed. */
export function publishNotice(config: string, kept: KeptAuthority): void {
  const { current, isSwitched, next, offers } = kept
  const exchangeKey = createPublicKey(ownKey(config)).export({ type: 'spki', format: 'pem' }).toString()
  const notice: Notice = {
    current: fingerprintOf(current.cert),
    exchangeKey,
    next: next?.cert,
    isSwitched,
    offers,
  }
  const body = JSON.stringify(notice)
  const file = memberFiles(config).notice
  const isThere = existsSync(file)
  if (isThere && JSON.stringify(readNotice(readFileSync(file, 'utf8'), kept)) === body) return
  const signature = sign('sha256', Buffer.from(body), current.key).toString('base64')
  const text = `${JSON.stringify({ version: 1, body, signature })}\n`
  if (isThere) rewriteFile(file, text)
  else writeWhole(file, text, 0o644)
}

/** Parses another machine's renewal notice. Returns undefined unless one of this member's authorities has signed it. */
export function readNotice(text: string | undefined, { current, next }: KeptAuthority): Notice | undefined {
  try {
    const { version, body, signature } = JSON.parse(text ?? '')
    const isSignedBy = (cert: string) =>
      verify('sha256', Buffer.from(body), cert, Buffer.from(signature, 'base64'))
    const isGood =
      version === 1 && (isSignedBy(current.cert) || (next !== undefined && isSignedBy(next.cert)))
    return isGood ? (JSON.parse(body) as Notice) : undefined
  } catch {
    return undefined
  }
}

/** Encrypts the key of a new authority for the machine of this notice. */
export function offerFor({ exchangeKey }: Notice, key: string): string {
  return publicEncrypt({ key: exchangeKey, oaepHash }, Buffer.from(key)).toString('base64')
}

/** Decrypts the new authority's key from the offer that was made for this machine, if there is one. */
export function openOffer(config: string, offers: readonly string[]): string | undefined {
  const key = ownKey(config)
  for (const offer of offers) {
    try {
      return privateDecrypt({ key, oaepHash }, Buffer.from(offer, 'base64')).toString()
    } catch {
      // This offer was encrypted for another member.
    }
  }
  return undefined
}

function ownKey(config: string): string {
  const file = certificateFiles(memberFiles(config).certs).exchange
  if (!existsSync(file)) {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: EXCHANGE_KEY_BITS })
    writeWhole(file, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(), 0o600)
  }
  return readFileSync(file, 'utf8')
}
