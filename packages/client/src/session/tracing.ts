import { RefusedError } from '../errors.ts'
import type { Caller, CallOptions } from './caller.ts'
import type { Settle } from './requests.ts'

/**
 * The part of an OpenTelemetry tracer that the client uses. For example, pass `trace.getTracer('erp')` from
 * `@opentelemetry/api`.
 */
export interface Tracer {
  startSpan(name: string, options: { kind: number; attributes: Record<string, string> }): Span
}

export interface Span {
  setAttribute(name: string, value: string): unknown
  setStatus(status: { code: number; message?: string }): unknown
  end(): void
}

/** The values of OpenTelemetry's `SpanKind.CLIENT` and `SpanStatusCode.ERROR`. */
const CLIENT = 2
const ERROR = 2

/**
 * A key in the call options that marks a background request of the library itself. Such a request gets no tracing span,
 * because the span would belong to no action of the application.
 */
export const isBackground = Symbol('isBackground')

/** Returns a wrapper around the caller whose requests create no tracing spans. */
export function inBackground(caller: Caller): Caller {
  const call = caller.call.bind(caller) as unknown as (
    request: object,
    options: object,
    finish: unknown,
  ) => Promise<never>
  return {
    namespace: caller.namespace,
    signal: caller.signal,
    get holdings() {
      return caller.holdings
    },
    call: (request: object, options: CallOptions, finish?: unknown) =>
      call(request, { ...options, [isBackground]: true }, finish),
    within: (promise, what, options) => caller.within(promise, what, options),
    giveBack: (request) => caller.giveBack(request),
  }
}

/**
 * Starts a tracing span for a request, and returns `settle` wrapped so that it ends the span. The span lasts from the
 * call to the response, across all retries and leaders. A refusal is recorded as an attribute, not as an error. The
 * span's attributes contain no names of locks or users.
 */
export function traced(tracer: Tracer | undefined, op: string, settle: Settle): Settle {
  if (tracer === undefined) return settle
  const attributes = { 'rpc.system': 'tranca', 'rpc.method': op }
  const span = tracer.startSpan(`tranca ${op}`, { kind: CLIENT, attributes })
  return {
    resolve: (value) => {
      span.end()
      settle.resolve(value)
    },
    reject: (error) => {
      if (error instanceof RefusedError) span.setAttribute('tranca.cause', error.code)
      else {
        span.setAttribute('error.type', error.name)
        span.setStatus({ code: ERROR, message: error.message })
      }
      span.end()
      settle.reject(error)
    },
  }
}
