import { type Sentence, SentenceError } from '@tranca/tool/sentences'
import { say } from './texts.ts'

/** All error codes of the storage package. The codes are stable; the message texts may change. */
export const storageErrorCodes = [
  // The codes for a refusal to open a data directory that is not in the expected state.
  'LOG_DAMAGED',
  'LOG_SHORT',
  'LEDGER_DAMAGED',
  'LEDGER_BEHIND',
  'SUPERBLOCK_DAMAGED',
  'WRONG_CLUSTER',
  'WRONG_NODE',
  'UNKNOWN_VERSION',
  'LOCKED',
  'NOT_PERMITTED',
  // The codes for failures while the storage is in use.
  'LOG_FAILED',
  'LEDGER_FAILED',
  'DISK_FULL',
  'CLOSED',
  'NOT_FOUND',
  'IO',
  'CRASHED',
  'ENTRY_TOO_LARGE',
  'QUEUE_FULL',
  'SNAPSHOT_DAMAGED',
  'SNAPSHOT_IN_PROGRESS',
  'BACKUP_DAMAGED',
  'BACKUP_EXISTS',
  'LIMIT',
] as const
export type StorageErrorCode = (typeof storageErrorCodes)[number]

/** The error of a storage operation, for example a failed disk write, damaged data, or a call after `close`. */
export class StorageError extends SentenceError {
  readonly code: StorageErrorCode

  constructor(code: StorageErrorCode, message: Sentence | string, options?: { cause?: unknown }) {
    super(message, options)
    this.name = new.target.name
    this.code = code
  }
}

export interface RefusalPlace {
  readonly file?: string
  /** The byte offset within the file at which the problem was found. */
  readonly offset?: number
  /** The log index or record number that was being read when the problem was found. */
  readonly index?: number
}

/**
 * The error for a data directory that cannot be opened without the risk of silently losing data. The message names the
 * file, the expected and the found value, and what the administrator should do.
 */
export class StorageRefusal extends StorageError {
  readonly place: RefusalPlace
  readonly advice: string
  /** The description of the problem alone, without the file position and the advice that the full message adds. */
  readonly finding: string

  constructor(
    code: StorageErrorCode,
    text: Sentence | string,
    options: RefusalPlace & { cause?: unknown; advice?: Sentence | string } = {},
  ) {
    const advice = options.advice ?? adviceFor(code)
    const where = [
      options.file === undefined ? undefined : `file ${options.file}`,
      options.offset === undefined ? undefined : `offset ${options.offset}`,
      options.index === undefined ? undefined : `record ${options.index}`,
    ].filter((part) => part !== undefined)
    const place = where.length === 0 ? '' : ` (${where.join(', ')})`
    const isOnlyFile = where.length === 1 && options.file !== undefined
    super(
      code,
      say('refusal', { text, place: isOnlyFile ? say('file', { file: options.file }) : place, advice }),
      options.cause === undefined ? undefined : { cause: options.cause },
    )
    this.advice = String(advice)
    this.finding = String(text)
    this.place = {
      ...(options.file === undefined ? {} : { file: options.file }),
      ...(options.offset === undefined ? {} : { offset: options.offset }),
      ...(options.index === undefined ? {} : { index: options.index }),
    }
  }
}

function adviceFor(code: StorageErrorCode): Sentence | string {
  switch (code) {
    case 'WRONG_CLUSTER':
    case 'WRONG_NODE':
      return say('checkIds')
    case 'LOCKED':
      return say('stopOther')
    case 'UNKNOWN_VERSION':
      return 'Use the release that wrote it or a later one; nothing was changed'
    case 'DISK_FULL':
      return 'Free space on the disk and start the node again'
    default:
      return 'Do not start the node with incomplete data: set the directory aside, and let the node rejoin without a vote until it has caught up'
  }
}

/**
 * Returns true if the error means that a disk operation has failed, so that the content of the disk is unknown. Returns
 * false for a full disk, and for damage in received data.
 */
export function isDiskFailure(error: unknown): error is StorageError {
  return error instanceof StorageError && (error.code === 'IO' || error.code === 'LEDGER_FAILED')
}

/** Returns the `code` of a storage error or a Node.js error, or undefined if the value has no such code. */
export function errorCode(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined
  return typeof error.code === 'string' ? error.code : undefined
}
