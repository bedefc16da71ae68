import { FieldError } from './field-error.ts'
import type { Check } from './shape.ts'

/** An Ed25519 public key as messages have it: SubjectPublicKeyInfo in base64, the line inside of a PEM file. */
export const checkPublicKey: Check<string> = (value, field) => {
  if (typeof value !== 'string' || !/^MCowBQYDK2VwAyEA[A-Za-z0-9+/]{43}=$/.test(value)) {
    throw new FieldError(field, value, 'an Ed25519 public key (SubjectPublicKeyInfo) in base64')
  }
  return value
}

export function publicKeyOfPem(pem: string): string {
  return pem.replace(/-----[A-Z ]+-----|\s/g, '')
}

export function pemOfPublicKey(publicKey: string): string {
  return `-----BEGIN PUBLIC KEY-----\n${publicKey}\n-----END PUBLIC KEY-----\n`
}
