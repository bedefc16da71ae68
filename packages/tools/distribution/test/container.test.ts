import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import t from 'tap'
import { parse } from 'yaml'
import { imageSettings } from '../src/container.ts'
import { writeOciLayout } from '../src/oci.ts'

t.test('the Compose file has the health check of the image, and a volume for its folder', async (t) => {
  const file = join(import.meta.dirname, '../../files/container/compose.yml')
  const { healthcheck, volumes } = parse(readFileSync(file, 'utf8')).services.tranca
  const { Healthcheck: check, WorkingDir } = imageSettings('1.0.0')
  const seconds = (ns: number) => `${ns / 1e9}s`
  t.strictSame(healthcheck, {
    test: check.Test,
    interval: seconds(check.Interval),
    timeout: seconds(check.Timeout),
    start_period: seconds(check.StartPeriod),
    retries: check.Retries,
  })
  t.strictSame(volumes, [`data:${WorkingDir}`, './setup:/setup:ro'])
})

t.test("OCI's index and Docker's list lead to the same configuration and layer", async (t) => {
  const folder = t.testdir()
  const layer = Buffer.from('a tar')
  writeOciLayout(folder, { name: 'a:1', architecture: 'amd64', epoch: 0, settings: { User: '1' }, layer })
  const read = (file: string) => readFileSync(join(folder, file))
  const digestOf = (content: Buffer) => `sha256:${createHash('sha256').update(content).digest('hex')}`
  const blob = ({ digest, size }: { digest: string; size: number }) => {
    const content = read(`blobs/${digest.replace(':', '/')}`)
    t.strictSame([digestOf(content), content.length], [digest, size])
    return content
  }
  const manifest = JSON.parse(`${blob(JSON.parse(`${read('index.json')}`).manifests[0])}`)
  const [{ Config, Layers, RepoTags }] = JSON.parse(`${read('manifest.json')}`)
  t.strictSame(
    [read(Config), read(Layers[0]), RepoTags],
    [blob(manifest.config), blob(manifest.layers[0]), ['a:1']],
  )
  t.strictSame(gunzipSync(read(Layers[0])), layer)
  t.strictSame(JSON.parse(`${read(Config)}`).rootfs.diff_ids, [digestOf(layer)])
})
