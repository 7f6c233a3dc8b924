// Writes a random plan whose load depends on timers, branches, loops, several thread groups and errors.
import { seededRandom } from '../../../src/main/engine/request/random-values.ts'
import { element, group, http } from '../../main/imports/jmeter/plan-text.ts'
import * as make from '../../main/imports/jmeter/thread-elements.ts'

/** Long enough that a slow start of JMeter stays far below a tenth. */
export const SECONDS = 16

export interface LoadPlan {
  elements: string
  /** How long the server takes for each response. */
  delayMs: number
}

export function generateLoadPlan(seed: number): LoadPlan {
  let [draws, names] = [0, 0]
  const random = (): number => seededRandom(Math.imul(seed, 0x9e3779b1), ++draws)
  const between = (min: number, max: number): number => min + Math.floor(random() * (max - min + 1))
  const oneOf = <T>(...choices: T[]): T => choices[between(0, choices.length - 1)]
  const maybe = (share: number, part: () => string): string[] => (random() < share ? [part()] : [])
  const some = (max: number, part: () => string): string[] => Array.from({ length: between(1, max) }, part)

  const throughput = (): string => {
    const name = `Rate ${++names}`
    if (random() < 0.2)
      return element('PreciseThroughputTimer', name, {
        throughput: String(between(2, 8)),
        throughputPeriod: 1,
        duration: '1',
        batchSize: 1,
      })
    const calcMode = between(0, 4)
    const perMinute = calcMode === 0 ? oneOf(30, 60, 120, 240) : oneOf(120, 240, 480)
    return element('ConstantThroughputTimer', name, { throughput: String(perMinute), calcMode })
  }
  const pause = (): string => oneOf(make.timer(oneOf(100, 250, 500)), make.timer(200, 100))
  const request = (): string => {
    const path = `/${random() < 0.12 ? 'fail' : 'r'}${++names}`
    return http(path, `GET ${path}`, {}, ...maybe(0.12, throughput), ...maybe(0.15, pause))
  }
  const part = (depth: number): string => {
    const inside = (): string[] => [...maybe(0.15, throughput), ...some(2, () => part(depth + 1))]
    const kinds = [
      () => make.loop(between(2, 3), ...inside()),
      () => make.when(oneOf('${__jexl3(1 == 2)}', '${__jexl3("${kind}" == "plain")}'), ...inside()),
      () => make.percent(oneOf(25, 50), true, ...inside()),
      () => make.controller('TransactionController', {}, ...inside()),
      () => element('DebugSampler', `Debug ${++names}`),
      () => make.action(oneOf(0, 200)),
    ]
    return depth >= 2 || random() < 0.55 ? request() : oneOf(...kinds)()
  }
  const ofPlan = maybe(0.3, throughput)
  const threadGroup = (): string => {
    const isCounted = random() < 0.2
    const size = {
      name: `Group ${++names}`,
      users: between(1, 5),
      ramp: oneOf(0, 0, 4),
      loops: isCounted ? between(2, 4) : -1,
      seconds: oneOf(SECONDS, SECONDS, SECONDS / 2),
    }
    // Without a timer, the load would depend only on the speed of each tool.
    const timers = [...maybe(0.6, throughput), ...maybe(0.3, pause)]
    const first = http(`/first${names}`, `GET /first${names}`, {}, make.extractor('kind', '"kind":"(\\w+)"'), pause())
    const parts = [...maybe(0.3, () => make.once(request())), first, ...some(3, () => part(0))]
    return group(size, ...timers, ...parts).replace('>continue<', `>${oneOf('continue', 'continue', 'startnextloop')}<`)
  }
  return { elements: [...ofPlan, ...some(3, threadGroup)].join(''), delayMs: oneOf(10, 10, 200) }
}
