// The API stays at 1.9, because the latest SDK accepts no later version.
import { SpanKind, SpanStatusCode } from '@opentelemetry/api'
import { BasicTracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-base'
import t from 'tap'
import { connect, openAdmin } from '../src/index.ts'
import { inBackground } from '../src/session/tracing.ts'
import { fakeCluster } from './fake-cluster.ts'

t.test('OpenTelemetry gets a span for each request, and no names', async (t) => {
  const exporter = new InMemorySpanExporter()
  const provider = new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] })
  const tracer = provider.getTracer('erp')
  const kit = fakeCluster()
  const { addresses, ...reach } = kit.reach
  const session = await kit.world.until(connect({ ...kit.reach, namespace: 'test', tracer }))
  await kit.world.until(session.owner('ana').lock('SA1'))
  const read = { op: 'lock.get', namespace: 'test', name: 'SA1' } as const
  await kit.world.until(
    inBackground(session)
      .call(read, {})
      .catch(() => undefined),
  )
  t.equal(exporter.getFinishedSpans().length, 1, 'a request of the background makes none')
  const taken = session.owner('eva').lock('SA1', { waitMs: 0 })
  await t.rejects(kit.world.until(taken))
  const admin = openAdmin(addresses, { ...reach, tracer })
  kit.cluster.fate = ({ operation }) => (operation.op === 'member.remove' ? 'loseAnswer' : 'pass')
  await t.rejects(kit.world.until(admin.request({ op: 'member.remove', id: 3 })))
  const [first, second, third] = exporter.getFinishedSpans()
  t.match(first, {
    name: 'tranca lock.acquire',
    kind: SpanKind.CLIENT,
    attributes: { 'rpc.system': 'tranca', 'rpc.method': 'lock.acquire' },
    status: { code: SpanStatusCode.UNSET },
  })
  t.match(second, { attributes: { 'tranca.cause': 'held' }, status: { code: SpanStatusCode.UNSET } })
  t.match(third, {
    name: 'tranca member.remove',
    attributes: { 'error.type': 'OutcomeUnknownError' },
    status: { code: SpanStatusCode.ERROR },
  })
  const said = JSON.stringify(exporter.getFinishedSpans().map(({ attributes, name }) => [attributes, name]))
  t.notMatch(said, /SA1|ana/)
  await admin.close()
})
