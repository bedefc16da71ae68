export const protocolErrorCodes = [
  'FRAME_TOO_LARGE',
  'FRAME_READER_DEAD',
  'INVALID_VALUE',
  'STORED_REQUEST_UNREADABLE',
] as const

export type ProtocolErrorCode = (typeof protocolErrorCodes)[number]

/**
 * The error for a violation of the protocol by either end of a connection, such as an oversized frame. Expected
 * refusals of requests are returned as values, and are not thrown.
 */
export class ProtocolError extends Error {
  readonly code: ProtocolErrorCode
  readonly detail: ProtocolErrorDetail | undefined

  constructor(code: ProtocolErrorCode, message: string, detail?: ProtocolErrorDetail) {
    super(message)
    this.name = 'ProtocolError'
    this.code = code
    this.detail = detail
  }
}

/**
 * The details of a protocol error: the invalid field, its value (shortened), and a description of the expected value.
 */
export interface ProtocolErrorDetail {
  readonly field: string
  readonly value: string
  readonly expected: string
}
