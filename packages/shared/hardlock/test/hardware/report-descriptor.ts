/** What a key's keyboard interface says of itself: a keyboard, with one feature report of 8 bytes. */
export const reportDescriptor: Buffer = Buffer.from('05010906a1010600ff0901150026ff0075089508b102c0', 'hex')
