/**
 * The frame types. The type is the first item of each frame from a node, and of pings and pongs in both directions. A
 * request has its operation code in that position, so operation codes avoid 1 to 15.
 */
export const tags = { ok: 1, refused: 2, event: 3, ping: 4, pong: 5 } as const
