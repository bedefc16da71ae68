export interface WireHandlers {
  /**
   * Called when the TCP connection is established, before the TLS handshake has finished. A plain TCP transport does
   * not call it.
   */
  onReached?(): void
  /** Called when the connection is ready for data. The client writes nothing before this call. */
  onOpen(): void
  /**
   * Called with the received bytes, in order. Chunks may be split at any position. A chunk is valid only during the
   * call.
   */
  onData(chunk: Buffer): void
  /** Called when the socket's send buffer has drained after it was full. */
  onDrain(): void
  /** Called when the connection has closed, or could not be established. It is called once, as the last event. */
  onClose(error: Error | undefined): void
}

export interface Wire {
  /** Sends the bytes. The connection takes ownership of the buffer, so the caller must not use the buffer again. */
  write(bytes: Buffer): void
  /** The number of bytes that `write` has accepted, but that have not been passed to the operating system yet. */
  readonly backlog: number
  /**
   * Closes the connection. With `gently`, the bytes already written are sent first. Without it, the connection closes
   * immediately.
   */
  close(gently?: boolean): void
  /** Lets the Node.js process exit even while this connection is open. */
  unref?(): void
  /**
   * Sends a knock to the IP address and port of this connection. A knock is a second TCP connection that ends without a
   * byte, so it needs no TLS handshake. A running node answers by closing its own side, and a frozen one does not.
   *
   * @returns a function that cancels the knock; `onAnswer` is not called after it
   */
  knock?(onAnswer: () => void): () => void
}
