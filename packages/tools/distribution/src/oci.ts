import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { put } from './image.ts'

export interface OciImage {
  /** With its tag. */
  readonly name: string
  readonly architecture: string
  /** Seconds since 1970. */
  readonly epoch: number
  /** The field `config` of the image's configuration. */
  readonly settings: object
  /** The only layer, as an uncompressed tar. */
  readonly layer: Buffer
}

const TYPE = 'application/vnd.oci.image'

/**
 * Writes an OCI image layout into a folder. Like `docker save`, it adds manifest.json, which is the only list that Docker's
 * classic image store reads.
 */
export function writeOciLayout(
  folder: string,
  { architecture, epoch, layer, name, settings }: OciImage,
): void {
  const pathOf = ({ digest }: { digest: string }) => `blobs/${digest.replace(':', '/')}`
  const blob = (type: string, content: Buffer) => {
    const descriptor = { mediaType: `${TYPE}.${type}`, digest: digestOf(content), size: content.length }
    put(join(folder, pathOf(descriptor)), content)
    return descriptor
  }
  const created = new Date(epoch * 1_000).toISOString()
  const platform = { architecture, os: 'linux' }
  const layers = [blob('layer.v1.tar+gzip', gzipSync(layer, { level: 6 }))]
  const rootfs = { type: 'layers', diff_ids: [digestOf(layer)] }
  const config = blob(
    'config.v1+json',
    json({ created, ...platform, config: settings, rootfs, history: [{ created }] }),
  )
  const manifest = blob(
    'manifest.v1+json',
    json({ schemaVersion: 2, mediaType: `${TYPE}.manifest.v1+json`, config, layers }),
  )
  const annotations = { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': name }
  const manifests = [{ ...manifest, platform, annotations }]
  put(join(folder, 'oci-layout'), json({ imageLayoutVersion: '1.0.0' }))
  put(join(folder, 'index.json'), json({ schemaVersion: 2, mediaType: `${TYPE}.index.v1+json`, manifests }))
  put(
    join(folder, 'manifest.json'),
    json([{ Config: pathOf(config), RepoTags: [name], Layers: layers.map(pathOf) }]),
  )
}

function digestOf(content: Buffer): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`
}

function json(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value))
}
