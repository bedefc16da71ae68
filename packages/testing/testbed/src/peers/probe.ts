import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { readTls, type TlsFiles } from '../tls.ts'

const TIMEOUT_MS = 1_000

/** Sends some bytes to a port of this machine, and returns the first answer; nothing if there is none. */
export function answersOn(port: number, question: string | Uint8Array, tls?: TlsFiles): Promise<string> {
  return new Promise((resolve) => {
    const options = { port, host: '127.0.0.1', timeout: TIMEOUT_MS }
    const socket = tls ? connectTls({ ...options, ...readTls(tls) }) : connect(options)
    socket.write(question)
    const settle = (answer: string): void => {
      resolve(answer)
      socket.destroy()
    }
    socket.once('data', (data) => settle(data.toString()))
    socket.once('error', () => settle(''))
    socket.once('timeout', () => settle(''))
    socket.once('close', () => resolve(''))
  })
}
