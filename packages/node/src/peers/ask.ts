import type { Clock } from '../environment/clock.ts'
import type { Stream, Transport } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import { english } from '../texts/reports.ts'
import { FrameKind, PeerFrameReader, peerFrame } from './frames.ts'
import { type Ask, decodeHello, encodeGreeting, type Hello } from './greeting.ts'

/** The member that answers at an address, or in words why nobody answers. */
export type Answer = { readonly who: Hello } | { readonly failure: string }

/**
 * Dials an address and asks which process answers there. It changes nothing at the other end.
 *
 * @returns what gives the question up: there is no answer then
 */
export function askWho(
  options: {
    transport: Transport
    clock: Clock
    address: string
    ask: Ask
    /** Throws if whoever answers is not who it says, by its certificate. */
    prove: (stream: Stream, id: number) => void
  },
  answered: (answer: Answer) => void,
): () => void {
  const { transport, clock, address, ask } = options
  const frames = new PeerFrameReader(limits.greetingSizeMax)
  let isOver = false
  const finish = (answer: Answer | undefined): void => {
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
