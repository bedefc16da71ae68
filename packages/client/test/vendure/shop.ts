// A Vendure server that uses the plugin from docs/frameworks.md. The header `x-plan` of a request says what the server
// does after it has stored the request's order.
import type { INestApplication } from '@nestjs/common'
import * as vendure from '@vendure/core'
import { OrderCodesPlugin } from './order-codes.plugin'

const isFirst = process.argv.includes('--populate')
const languageCode = vendure.LanguageCode.en

async function populate(app: INestApplication): Promise<void> {
  const handler = {
    code: vendure.dummyPaymentHandler.code,
    arguments: [{ name: 'automaticSettle', value: 'true' }],
  }
  await app.get(vendure.Populator).populateInitialData({
    defaultLanguage: languageCode,
    defaultZone: 'Americas',
    countries: [{ code: 'BR', name: 'Brazil', zone: 'Americas' }],
    taxRates: [{ name: 'standard', percentage: 10 }],
    shippingMethods: [{ name: 'mail', price: 500 }],
    paymentMethods: [{ name: 'card', handler }],
    collections: [],
  })
  const ctx = await app.get(vendure.RequestContextService).create({ apiType: 'admin' })
  const translations = [{ languageCode, name: 'Coffee', slug: 'coffee', description: '' }]
  const { id: productId } = await app.get(vendure.ProductService).create(ctx, { translations })
  await app
    .get(vendure.ProductVariantService)
    .create(ctx, [{ productId, sku: 'coffee', price: 1_000, stockOnHand: 10_000, translations }])
}

async function followPlan(app: INestApplication, { ctx, type, entity }: vendure.OrderEvent): Promise<void> {
  if (type !== 'created' || !entity.active) return
  const plan = ctx.req?.get('x-plan')
  if (plan === 'crash') process.kill(process.pid, 'SIGKILL')
  if (plan?.includes('nest')) {
    const db = app.get(vendure.TransactionalConnection)
    const draft = (inner: vendure.RequestContext) => app.get(vendure.OrderService).createDraft(inner)
    const undo = new Error('undo')
    await db
      .withTransaction(ctx, (inner) => draft(inner).then(() => Promise.reject(undo)))
      .catch((error) => error === undo || Promise.reject(error))
    await db.withTransaction(ctx, draft)
  }
  if (plan?.includes('fail')) throw new Error('planned')
}

async function main(): Promise<void> {
  const app = await vendure.bootstrap({
    apiOptions: { hostname: '127.0.0.1', port: 0 },
    authOptions: { tokenMethod: 'bearer', requireVerification: false },
    dbConnectionOptions: { ...JSON.parse(process.env.DATABASE!), synchronize: isFirst },
    paymentOptions: { paymentMethodHandlers: [vendure.dummyPaymentHandler] },
    orderOptions: {
      orderSellerStrategy: {
        splitOrder: (ctx, { lines, state }) =>
          ctx.req?.get('x-plan') === 'split'
            ? [{ channelId: ctx.channelId, lines, state, shippingLines: [] }]
            : [],
      },
    },
    plugins: [OrderCodesPlugin],
  })
  if (isFirst) await populate(app)
  app.get(vendure.EventBus).registerBlockingEventHandler({
    event: vendure.OrderEvent,
    id: 'plan',
    handler: (event) => followPlan(app, event),
  })
  process.send!(await app.getUrl())
}

void main()
