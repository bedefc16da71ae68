import { webcrypto } from 'node:crypto'
import { isIP } from 'node:net'
import 'reflect-metadata'
import * as x509 from '@peculiar/x509'
import type { CertifiedKey } from '../src/authority.ts'
import { plainHost } from '../src/permitted-names.ts'

const CURVE = { name: 'ECDSA', namedCurve: 'P-256' }

/** A server's certificate from somebody who has the authority's key, and ignores its constraints. */
export async function forge(
  root: CertifiedKey,
  hosts: readonly string[],
  name = 'forged',
): Promise<CertifiedKey> {
  const { subtle } = webcrypto
  const { notAfter, notBefore, subject } = new x509.X509Certificate(root.cert)
  const { privateKey, publicKey } = await subtle.generateKey(CURVE, true, ['sign', 'verify'])
  const names = hosts.map(
    (host) => ({ type: isIP(host) > 0 ? 'ip' : 'dns', value: plainHost(host) }) as const,
  )
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=${name}`,
    issuer: subject,
    notBefore,
    notAfter,
    publicKey,
    signingKey: await subtle.importKey('pkcs8', x509.PemConverter.decodeFirst(root.key), CURVE, false, [
      'sign',
    ]),
    signingAlgorithm: { name: 'ECDSA', hash: 'SHA-256' },
    extensions: [
      await x509.AuthorityKeyIdentifierExtension.create(new x509.X509Certificate(root.cert).publicKey),
      ...(names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names)] : []),
    ],
  })
  const key = x509.PemConverter.encode(await subtle.exportKey('pkcs8', privateKey), 'PRIVATE KEY')
  return { cert: certificate.toString('pem'), key }
}
