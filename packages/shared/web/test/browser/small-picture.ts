import { crc32, deflateSync } from 'node:zlib'
import type { Page } from 'playwright-core'

const colorsMax = 256
/** Nobody sees this difference: the sum of the squares of red, green and blue. */
const alike = 40

/** The same picture as a PNG with a palette, which is a third as large: pages have few colors. */
export async function smallPicture(page: Page, png: Buffer): Promise<Buffer> {
  const { width, height, pixels } = await pixelsOf(page, png)
  const counts = new Map<number, number>()
  for (const color of pixels) counts.set(color, (counts.get(color) ?? 0) + 1)
  const palette: number[] = []
  for (const [color] of [...counts].sort(([, a], [, b]) => b - a)) {
    // Shades of gray would leave no room for a green point.
    if (palette.length < colorsMax && nearest(color, palette).distance > alike) palette.push(color)
  }
  const places = new Map([...counts.keys()].map((color) => [color, nearest(color, palette).place]))
  const rows = Buffer.alloc(height * (width + 1))
  for (let at = 0; at < pixels.length; at++) {
    // Each row begins with its filter: none.
    rows[at + Math.floor(at / width) + 1] = places.get(pixels[at]!)!
  }
  const head = Buffer.alloc(13)
  head.writeUInt32BE(width, 0)
  head.writeUInt32BE(height, 4)
  head.set([8, 3, 0, 0, 0], 8)
  return Buffer.concat([
    Buffer.from('\x89PNG\r\n\x1a\n', 'latin1'),
    chunk('IHDR', head),
    chunk('PLTE', Buffer.from(palette.flatMap(partsOf))),
    chunk('IDAT', deflateSync(rows, { level: 9 })),
    chunk('IEND', Buffer.alloc(0)),
  ])
}

/** Each pixel as 0xRRGGBB. */
async function pixelsOf(page: Page, png: Buffer) {
  const { width, height, data } = await page.evaluate(
    async (source) => {
      const image = new Image()
      image.src = source
      await image.decode()
      const { width, height } = image
      const context = new OffscreenCanvas(width, height).getContext('2d')!
      context.drawImage(image, 0, 0)
      const bytes = context.getImageData(0, 0, width, height).data
      let data = ''
      for (let from = 0; from < bytes.length; from += 8_192) {
        data += String.fromCharCode(...bytes.subarray(from, from + 8_192))
      }
      return { width, height, data: btoa(data) }
    },
    `data:image/png;base64,${png.toString('base64')}`,
  )
  const bytes = Buffer.from(data, 'base64')
  const pixels = new Uint32Array(width * height)
  for (let at = 0; at < pixels.length; at++) pixels[at] = bytes.readUIntBE(at * 4, 3)
  return { width, height, pixels }
}

const partsOf = (color: number): [number, number, number] => [color >> 16, (color >> 8) & 255, color & 255]

function nearest(color: number, palette: readonly number[]): { place: number; distance: number } {
  const [red, green, blue] = partsOf(color)
  const best = { place: 0, distance: Number.POSITIVE_INFINITY }
  for (const [place, other] of palette.entries()) {
    const [r, g, b] = partsOf(other)
    const distance = (r - red) ** 2 + (g - green) ** 2 + (b - blue) ** 2
    if (distance < best.distance) Object.assign(best, { place, distance })
  }
  return best
}

function chunk(kind: string, data: Buffer): Buffer {
  const body = Buffer.concat([Buffer.from(kind, 'latin1'), data])
  const ends = Buffer.alloc(8)
  ends.writeUInt32BE(data.length, 0)
  ends.writeUInt32BE(crc32(body), 4)
  return Buffer.concat([ends.subarray(0, 4), body, ends.subarray(4)])
}
