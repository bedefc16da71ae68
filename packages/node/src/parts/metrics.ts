import { Counter, Gauge, Registry } from 'prom-client'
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
  page(cluster: string): Promise<string> {
    const named = Registry.merge([this.registry])
    named.setDefaultLabels({ cluster })
    return named.metrics()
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
