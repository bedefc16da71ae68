/** The entry of the npm package that a release has. The other packages of Tranca use index.ts, which may change with any release. */

export { type BorrowBody, type BorrowToken, type ReadBorrowToken, verifyBorrowToken } from './borrow-token.ts'
export type { BorrowTokenCause, KeyDetail } from './refusal.ts'
