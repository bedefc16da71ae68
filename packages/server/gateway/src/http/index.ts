/** Re-exports parts of `@tranca/http`, for programs that still import them from the gateway package. */
export {
  badField,
  certificateFiles,
  Exchange,
  type Explain,
  HttpError,
  type Language,
  type Listening,
  listen,
  Safety,
  type ServerCredentials,
  type Site,
  secure,
  sendPage,
} from '@tranca/http'
