/** The former address of `@tranca/http`, for programs that were written against it. */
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
