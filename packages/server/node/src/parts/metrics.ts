import { Counter, Gauge, Registry } from '@prometheus-io/client'
import type { Restriction } from '../security/rights.ts'
import { VERSION } from '../version.ts'
import { measureProcess } from './process-metrics.ts'

/** The values of one metric: one value for each set of labels. */
type Labelled = Iterable<readonly [labels: Readonly<Record<string, string>>, value: number]>

/**
 * The Prometheus metrics of one member, named in the terms of the product. Each part (component) registers its own
 * metrics. Gauges are computed only on a scrape, so monitoring does not slow down writes (rule O19 in
 * docs/internals/invariants.md).
 */
export class Metrics {
  readonly registry = new Registry()

  /** @param options.process true to also register the metrics of the process: memory, processor and event loop */
  constructor(options: { readonly process: boolean }) {
    this.gaugeBy('tranca_build_info', 'Always 1; the version is its label', ['version'], () => [
      [{ version: VERSION }, 1],
    ])
    if (options.process) measureProcess(this.registry)
  }

  /**
   * Returns the metrics in the text format of Prometheus. Each value has the label `cluster`, because one Prometheus
   * server may monitor several clusters.
   */
  async page(cluster: string, restriction?: Restriction): Promise<string> {
    const named = restriction ? await this.#visibleTo(restriction) : Registry.merge([this.registry])
    named.setDefaultLabels({ cluster })
    return named.metrics()
  }

  /**
   * Returns the metrics that a client with restricted rights may see. A value with the label `namespace` is included
   * only if the client may use that whole namespace. A client that is limited to certain names in it does not get the
   * value, because its other labels could reveal other names.
   */
  async #visibleTo({ mayUse, hasNames }: Restriction): Promise<Registry> {
    const registry = new Registry()
    for (const metric of await this.registry.getMetricsAsJSON()) {
      const values = metric.values.filter(
        ({ labels: { namespace } }) => namespace === undefined || (mayUse(String(namespace)) && !hasNames),
      )
      registry.registerMetric({
        name: metric.name,
        get: async () => ({ ...metric, values }),
      } as unknown as Gauge)
    }
    return registry
  }

  /** Registers and returns a counter that the caller increments as events happen. */
  counter<L extends string = never>(name: string, help: string, labelNames: readonly L[] = []): Counter<L> {
    return new Counter({ name, help, labelNames, registers: [this.registry] })
  }

  gauge(name: string, help: string, read: () => number): void {
    this.gaugeBy(name, help, [], () => [[{}, read()]])
  }

  gaugeBy(name: string, help: string, labelNames: readonly string[], read: () => Labelled): void {
    new Gauge({
      name,
      help,
      labelNames,
      registers: [this.registry],
      collect() {
        this.reset()
        for (const [labels, value] of read()) this.set(labels, value)
      },
    })
  }

  /** Registers a counter metric whose value is kept elsewhere. Each scrape gets the value from `read`. */
  total(name: string, help: string, read: () => number): void {
    this.totalBy(name, help, [], () => [[{}, read()]])
  }

  totalBy(name: string, help: string, labelNames: readonly string[], read: () => Labelled): void {
    new Counter({
      name,
      help,
      labelNames,
      registers: [this.registry],
      collect() {
        this.reset()
        for (const [labels, value] of read()) this.inc(labels, value)
      },
    })
  }
}
