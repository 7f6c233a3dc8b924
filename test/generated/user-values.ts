import { equal, ok } from 'node:assert/strict'
import { stepsIn } from '../../src/shared/task/steps/flow.ts'
import type { Dice } from './dice.ts'
import type { Step, Workload } from './generator.ts'
import type { Entry } from './server.ts'

/** Drawn values, nonces and a header that waits for its value: how they are written, and what the manual says of them. */

/**
 * Each request has a `nonce` of its own. All read `device`, which a user keeps. Only logins and refreshes read
 * `verifier`, and only some steps of the iterations `order`. One step extracts `mark`, for a header for all steps.
 */
export function withUserValues(workload: Workload, { chance, pick }: Dice): Workload {
  if (chance(0.3)) return workload
  const order = workload.flow ?? workload.steps.flatMap(({ name, once }) => (once === undefined ? name : []))
  // Whether a step follows the others in the last block is too hard to tell for the interpreter.
  const candidates = stepsIn(typeof order.at(-1) === 'string' ? order : order.slice(0, -1))
  const marking = pick([candidates.at(-1), pick(candidates)])
  // At a plain rate, no user could keep the value of the last step.
  const isKept = workload.load.rate === undefined || workload.load.userPool !== undefined
  const steps = workload.steps.map((step): Step => {
    const { name, once, request, extract } = step
    if (once === 'setup' || once === 'teardown') return step
    const drawn = once === undefined ? chance(0.5) && 'order' : once !== 'leave' && 'verifier'
    const url = `${request.url}&nonce={{string 12}}&device={{draw.device}}${drawn ? `&${drawn}={{draw.${drawn}}}` : ''}`
    const marks = name === marking && extract !== undefined && (isKept || name !== order.at(-1))
    return {
      ...step,
      request: { ...request, url },
      ...(marks && { extract: { ...extract, mark: '$.value or "none"' } }),
    }
  })
  const draw = { device: { value: '{{uuid}}', once: 'user' }, verifier: '{{string 20}}', order: '{{uuid}}' }
  const isMarked = steps.some(({ extract }) => extract?.['mark'] !== undefined)
  return { ...workload, steps, draw, ...(isMarked && { headers: { ...workload.headers, 'x-mark': '{{step.mark}}' } }) }
}

/** Whether a user keeps `mark`, because no step of the iteration comes after it. */
export function keepsMark({ steps, flow }: Workload): boolean {
  const last = flow?.at(-1) ?? steps.findLast(({ once }) => once === undefined)!.name
  return steps.some(({ name, extract }) => name === last && extract?.['mark'] !== undefined)
}

type Name = 'device' | 'verifier' | 'order'

/** The drawn values of one user. */
export class DrawnValues {
  readonly #values: Partial<Record<Name, string>> = {}
  /** All that any user of the workload has sent. */
  readonly #sent: Set<string>
  #reliesOnOrder = false

  constructor(sent: Set<string>) {
    this.#sent = sent
  }

  beginIteration(): void {
    this.#reliesOnOrder = false
    this.drawAgain()
  }

  /** For a refresh or a new login. */
  drawAgain(): void {
    delete this.#values.verifier
    if (!this.#reliesOnOrder) delete this.#values.order
  }

  /** A step has ended, and was not refused. */
  executed({ request }: Step): void {
    this.#reliesOnOrder ||= request.url.includes('draw.order')
  }

  compare(query: Entry['query'], where: string): void {
    if (query.nonce === undefined) return
    this.#requireNew(query.nonce, `nonce ${where}`)
    for (const name of ['device', 'verifier', 'order'] as const) {
      const value = query[name]
      if (value === undefined) continue
      if (this.#values[name] === undefined) this.#requireNew(value, `${name} ${where}`)
      equal(value, (this.#values[name] ??= value), `${name} ${where} has changed`)
    }
  }

  #requireNew(value: string, what: string): void {
    ok(!this.#sent.has(value), `${what} was sent before`)
    this.#sent.add(value)
  }
}
