/** The way to one key: feature reports of 8 bytes. A virtual key plugs in here. */
export interface KeyTransport {
  /** @throws HardlockError */
  read(): Promise<Buffer>
  /** @throws HardlockError */
  write(report: Buffer): Promise<void>
  close(): Promise<void>
}

/** A key as the system shows it. */
export interface KeyPlace {
  /** Changes with each plug. */
  readonly path: string
  readonly model: string
}

/** Where keys are found. */
export interface KeyBus {
  /** @throws HardlockError NO_LIBRARY */
  places(): Promise<readonly KeyPlace[]>
  /** @throws HardlockError NO_PERMISSION, LOST */
  open(path: string): Promise<KeyTransport>
}
