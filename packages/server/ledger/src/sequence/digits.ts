// The protocol package defines the order of a sequence's numbers, so that clients and the ledger count in the same way.
export { isValue, successor } from '@tranca/protocol'
export { advance, countAfter, countBetween, reaches, valueWithAfter } from '@tranca/protocol/internal'
