import { JsonText } from '../../src/shared/changes/change.ts'
import { Edition } from '../../src/shared/changes/edition.ts'
import { distributionOf } from '../../src/shared/results/counting/totals/time-figures.ts'
import { Histogram } from '../../src/shared/results/histogram.ts'
import type { RunView } from '../../src/shared/results/run.ts'
import { randomOf } from '../main/node/virtual-time.ts'
import { openRunOf, viewOf } from './fixtures.ts'

/** The state and the view of a run with many steps, a few of which get a response each second. */
export class GrowingRun {
  /** The last state as JSON, made without an edition. */
  text = ''
  view: RunView = viewOf(openRunOf('run', 'task'))
  readonly #random = randomOf(1)
  readonly #steps = Array.from({ length: 100 }, () => new Histogram('sparse'))
  #last: Edition | null = null
  #second = 0

  constructor() {
    this.#record(3000)
  }

  next(): { state: Edition; view: RunView } {
    this.#record(10)
    const state = {
      second: ++this.#second,
      aggregate: new JsonText({ steps: this.#steps.map((step) => step.encode()) }),
    }
    this.text = JSON.stringify(state)
    const steps = this.#steps.map((times, i) => {
      const [responseTime, serviceTime] = [distributionOf(times), distributionOf(times)]
      return { name: `step ${i}`, requests: times.count, failed: 0, responseTime, serviceTime }
    })
    this.view = { ...this.view, elapsedMs: this.#second * 1000, steps }
    this.#last = new Edition<object>(state, this.#last)
    return { state: this.#last, view: this.view }
  }

  #record(count: number): void {
    for (let i = 0; i < count; i++)
      this.#steps[Math.floor(this.#random() * this.#steps.length)]!.record(this.#random() * 300_000)
  }
}
