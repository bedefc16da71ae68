// The protocol says which value comes after which, so that clients count as the ledger does.
export { isValue, successor } from '@tranca/protocol'
export { advance, countAfter, countBetween, reaches, valueWithAfter } from '@tranca/protocol/internal'
