import { Packr } from 'msgpackr'

/**
 * The MessagePack encoder for stored data. The record extension of msgpackr is turned off, so that equal values give
 * equal bytes on every node.
 */
export const packer = new Packr({ useRecords: false, variableMapSize: true })
