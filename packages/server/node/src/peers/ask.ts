import type { Clock } from '../environment/clock.ts'
import type { Stream, Transport } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { english } from '../texts/reports.ts'
import { FrameKind, PeerFrameReader, peerFrame } from './frames.ts'
import { type Ask, decodeHello, encodeGreeting, type Hello } from './greeting.ts'

/**
 * The result of asking which process listens at an address: the greeting of the member that responded, or a text that
 * says why the query failed.
 */
export type PeerAnswer = { readonly who: Hello } | { readonly failure: string }

/**
 * Connects to an address and asks which member process listens there. The query changes no state at the other end.
 *
 * @returns a function that cancels the query; `answered` is then not called
 */
export function askWho(
  options: {
    transport: Transport
    clock: Clock
    address: string
    ask: Ask
    /** Throws if the certificate of the responding process does not belong to the member `id` that it claims to be. */
    prove: (stream: Stream, id: number) => void
  },
  answered: (answer: PeerAnswer) => void,
): () => void {
  const { transport, clock, address, ask } = options
  const frames = new PeerFrameReader(limits.greetingSizeMax)
  let isOver = false
  const finish = (answer: PeerAnswer | undefined): void => {
    if (isOver) return
    isOver = true
    cancel()
    stream.close()
    if (answer) answered(answer)
  }
  const cancel = clock.after(limits.askTimeoutMs, () =>
    finish({ failure: english('noAnswerWithin', { ms: limits.askTimeoutMs }) }),
  )
  const stream = transport.dial(address, () => stream.write(peerFrame(FrameKind.ask, encodeGreeting(ask))))
  stream.onData = (chunk) => {
    try {
      frames.read(chunk, (kind, body) => {
        if (kind !== FrameKind.who) throw new Error(`unexpected frame of kind ${kind}`)
        const who = decodeHello(body)
        if (who.cluster !== ask.cluster) throw new Error(`a node of cluster '${who.cluster}' answers`)
        options.prove(stream, who.id)
        finish({ who })
      })
    } catch (error) {
      finish({ failure: (error as Error).message })
    }
  }
  stream.onClose = (code) => finish({ failure: code === '' ? english('closed') : code })
  return () => finish(undefined)
}
