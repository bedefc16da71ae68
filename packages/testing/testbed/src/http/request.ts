import { request as requestHttp } from 'node:http'
import { type RequestOptions, request as requestHttps } from 'node:https'
import { text } from 'node:stream/consumers'

export interface HttpAnswer {
  readonly status: number
  readonly text: string
}

/** One request over HTTP or HTTPS. `fetch` cannot show a client certificate. */
export function request(
  url: string,
  { body, ...options }: RequestOptions & { readonly body?: string },
): Promise<HttpAnswer> {
  const send = url.startsWith('https:') ? requestHttps : requestHttp
  return new Promise((resolve, reject) => {
    send(url, options, (answer) => {
      text(answer).then((all) => resolve({ status: answer.statusCode!, text: all }), reject)
    })
      .on('error', reject)
      .end(body)
  })
}
