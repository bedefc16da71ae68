/** CRC-16 as the keys use it: reflected polynomial 0x8408, start 0xFFFF, no final complement. */
export function crc16(bytes: Uint8Array): number {
  let crc = 0xffff
  for (const byte of bytes) {
    crc ^= byte
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x8408 : crc >>> 1
  }
  return crc
}

/** The rest of the CRC over data and its own complemented CRC. */
export const CRC_RESIDUE = 0xf0b8
