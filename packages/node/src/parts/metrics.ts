import { Counter, Gauge, Registry } from 'prom-client'
import type { Restriction } from '../security/rights.ts'
import { VERSION } from '../version.ts'
import { measureProcess } from './process-metrics.ts'

/** One value for each set of labels. */
type Labelled = Iterable<readonly [labels: Readonly<Record<string, string>>, value: number]>

/**
 * The metrics of one node, in the terms of the product. Each part makes its own. Values are read only when
 * somebody asks for them, so a monitoring system costs the write path nothing (O19).
 */
export class Metrics {
  readonly registry = new Registry()

  /** @param options.process also of the process itself: memory, processor, event loop */
  constructor(options: { readonly process: boolean }) {
    this.gaugeBy('tranca_build_info', 'Always 1; the version is its label', ['version'], () => [
      [{ version: VERSION }, 1],
    ])
    if (options.process) measureProcess(this.registry)
  }

  /** The text for Prometheus. Each value has the label `cluster`, because one Prometheus may watch several. */
  async page(cluster: string, restriction?: Restriction): Promise<string> {
    const named = restriction ? await this.#visibleTo(restriction) : Registry.merge([this.registry])
    named.setDefaultLabels({ cluster })
    return named.metrics()
  }

  /** A value with the label `namespace` belongs to that namespace, and its other labels may have any name there. */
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

  /** What its owner counts as it happens. */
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

  /** A count that somebody else keeps. */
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
