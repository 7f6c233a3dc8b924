// Writes a random plan: nested controllers, with timers, data sets and variables in every scope.
//
// The variables a, b and c get values from many sources, and m holds a small number for the controllers. Each value names
// its source. Two kinds of values cannot be equal in both tools, and are marked for `visits.ts`: random ones have nine digits,
// and those for which users race, from a shared file or counter, begin with S.
import { seededRandom } from '../../../src/main/engine/request/random-values.ts'
import { disabled, element, group, headers, http, rawBody } from '../../main/imports/jmeter/plan-text.ts'
import * as make from '../../main/imports/jmeter/thread-elements.ts'

export interface GeneratedPlan {
  elements: string
  files: Record<string, string>
}

interface Place {
  depth: number
  /** Several threads execute it. */
  isShared: boolean
  /** The variables of the enclosing controllers. */
  names: string[]
}

const NAMES = ['a', 'b', 'c']
const PAUSE_MS = 30
const [LOW, HIGH] = [100_000_000, 999_999_999]

export function generatePlan(seed: number): GeneratedPlan {
  return new PlanGenerator(seed).plan()
}

class PlanGenerator {
  readonly #seed: number
  readonly #files: Record<string, string> = {}
  readonly #fragments: string[] = []
  #draws = 0
  #ids = 0

  constructor(seed: number) {
    this.#seed = Math.imul(seed, 0x9e3779b1)
  }

  plan(): GeneratedPlan {
    const users = this.#some(1, 3, () => this.#pick(1, 1, 2, 3))
    const top = { depth: 0, isShared: users.length > 1 || users[0] > 1, names: [] }
    const fragments = this.#some(0, 2, () => {
      const name = `Fragment ${++this.#ids}`
      const text = make.fragment(name, ...this.#content({ ...top, depth: 2 }))
      this.#fragments.push(name)
      return text
    })
    const { elements, shown, names } = this.#scoped(top)
    const groups = users.map((count, i) =>
      group(
        { users: count, loops: this.#pick(1, 2, 3), name: `Group ${i}` },
        headers({ 'X-User': `${i}-\${__threadNum}` }),
        ...shown,
        ...this.#content({ depth: 0, isShared: count > 1, names }),
      ),
    )
    const first = make.defined({ m: '1', list_1: 'one', list_2: 'two', run: '${__UUID()}' })
    return { elements: [first, ...elements, ...fragments, ...groups].join(''), files: this.#files }
  }

  /** The elements of a scope stand anywhere among its samplers and controllers. */
  #content(place: Place, first: string[] = []): string[] {
    const { elements, shown, names } = this.#scoped(place)
    const inner = { ...place, names, depth: place.depth + 1 }
    const all = this.#some(place.depth === 0 ? 1 : 0, 2, () => this.#executed(inner))
    for (const one of [this.#request(inner), ...elements]) all.splice(this.#number(0, all.length), 0, one)
    return [...shown, ...first, ...all]
  }

  /** `shown` are requests that send each shared value as soon as a user has taken it. */
  #scoped(place: Place): { elements: string[]; shown: string[]; names: string[] } {
    const elements = this.#some(0, 2, () => this.#applied(place))
    if (!place.isShared || this.#number(1, place.depth === 0 ? 4 : 16) > 1)
      return { elements, shown: [], names: place.names }
    const name = `S${++this.#ids}`
    const source = this.#call(
      () => make.csv(this.#file(`${name}_`), name, { shareMode: this.#pick('shareMode.all', 'shareMode.group') }),
      () => make.counter(name, { per_user: false, start: '5', incr: '2', format: `S${letters(this.#ids)}_0` }),
    )
    return { elements: [...elements, source], shown: [make.get(`/take/\${${name}}`)], names: [...place.names, name] }
  }

  #applied({ isShared }: Place): string {
    const [name, id] = [this.#pick(...NAMES), letters(++this.#ids)]
    const isOwn = isShared || this.#flip()
    const shareMode = isOwn ? 'shareMode.thread' : this.#pick('shareMode.all', 'shareMode.group')
    const counting = { per_user: isOwn, reset_on_tg_iteration: this.#flip(), end: this.#pick('', '4') }
    const value = (): string =>
      this.#pick(`${id}${++this.#ids}`, `${id}${++this.#ids}`, `${id}-\${${this.#pick(...NAMES)}}`, this.#function())
    const ownFiles = Object.keys(this.#files).filter((file) => !file.startsWith('S'))
    return this.#call(
      () => make.timer(PAUSE_MS, this.#pick(0, 1)),
      () => make.csv(this.#file(id), this.#pick(name, `${name},m`), { shareMode, recycle: true }),
      () => make.csv(this.#pick(this.#file(id), ...ownFiles), name, { shareMode: 'shareMode.thread' }),
      () => make.csv(this.#file(`S${id}`, id), name, { shareMode, recycle: false }),
      () => make.counter(name, { ...counting, incr: this.#pick('1', '3'), format: this.#pick('', '000', `${id}00`) }),
      () => make.counter('m', { ...counting, start: '0', end: '2' }),
      () => make.random(name, LOW, HIGH, `R${id}_0`),
      () => make.parameter(name, this.#some(1, 2, value), this.#flip()),
      () => make.defined({ [name]: id }),
      () => make.extractor(name, this.#pick('token=(\\w+)', 'odd=(\\w+)')),
      () => make.extractor('m', 'small=(\\d)'),
      () => headers({ 'X-Value': this.#pick(id, '${m}', '${__counter(TRUE,)}') }),
      () => disabled(make.timer(5 * PAUSE_MS)),
    )
  }

  #executed(place: Place): string {
    if (place.depth < 4 && this.#number(1, place.depth + 2) <= 2) return this.#controller(place)
    return this.#call(
      () => this.#request(place),
      () => this.#request(place),
      () => make.action(this.#pick(0, PAUSE_MS), ...this.#some(0, 1, () => make.timer(PAUSE_MS))),
      () => (this.#fragments.length === 0 ? this.#request(place) : make.module(this.#pick(...this.#fragments))),
    )
  }

  #controller(place: Place): string {
    const own = `v${++this.#ids}`
    const content = (): string[] => this.#content(place)
    const withOwn = (...first: string[]): string[] => this.#content({ ...place, names: [...place.names, own] }, first)
    const simple = (): string => make.controller('GenericController', {}, ...content())
    const children = (): string[] => [
      ...this.#some(2, 3, () => (this.#flip() ? simple() : this.#request(place))),
      ...this.#some(0, 1, () => this.#applied(place)),
    ]
    const perThread = place.isShared || this.#flip()
    const poll = make.get(`/${own}`, make.extractor(own, 'turn=(\\d)'))
    return this.#call(
      simple,
      () => element('TransactionController', own, {}, ...content()),
      () => make.loop(this.#pick(2, 3), ...content()),
      () => make.loop(this.#pick(0, 1, 2), ...content()),
      () => make.when(this.#pick('${m} == 1', '${m} > 0', '"${m}" != "2"'), ...content()),
      () => make.counter(own) + make.when(`\${${own}} % 2 == ${this.#pick(0, 1)}`, ...withOwn()),
      () => make.once(...content()),
      () => make.during(`"\${${own}}" != "0"`, ...withOwn(poll)),
      () => make.forEach('list', own, ...withOwn()),
      () =>
        make.get('/list', make.extractor(`${own}s`, 'item=(\\w+)', -1)) + make.forEach(`${own}s`, own, ...withOwn()),
      () => make.controller('InterleaveControl', { style: 1 }, ...children()),
      () => make.controller('SwitchController', { value: this.#pick('${m}', '${m}', '1', '7') }, ...children()),
      () => make.percent(this.#pick(30, 50, 75), perThread, ...content()),
      () => make.controller('ThroughputController', { style: 0, maxThroughput: 2, perThread }, ...content()),
      // The children look alike, so the choice does not show.
      () =>
        make.controller(
          this.#pick('RandomController', 'RandomOrderController'),
          {},
          make.get(`/${own}`),
          make.get(`/${own}`),
        ),
    )
  }

  /** The values are in the body, where JMeter also sends `<EOF>` and variables that are not set. */
  #request(place: Place): string {
    const path = `/${this.#number(1, 12) === 1 ? 'fail' : 'r'}${++this.#ids}`
    const values = [...NAMES, 'm', 'run', ...place.names]
      .filter(() => this.#flip())
      .map((name) => `${name}=\${${name}}`)
    const call = this.#number(1, 4) === 1 ? [this.#function(this.#pick('', ...NAMES))] : []
    const own = this.#number(1, 3) === 1 ? [this.#applied(place)] : []
    return http(path, `POST ${path}`, rawBody([...call, ...values, 'end'].join(' ')), ...own)
  }

  #function(result = ''): string {
    return this.#pick(`\${__Random(${LOW},${HIGH},${result})}`, `\${__counter(TRUE,${result})}`)
  }

  #file(name: string, prefix = name): string {
    const rows = Array.from({ length: this.#number(2, 7) }, (_, row) => `${prefix}${row},${this.#number(0, 2)}\n`)
    this.#files[`${name}.csv`] = rows.join('')
    return `${name}.csv`
  }

  #number(min: number, max: number): number {
    return min + Math.floor(seededRandom(this.#seed, ++this.#draws) * (max - min + 1))
  }

  #flip(): boolean {
    return this.#number(0, 1) === 1
  }

  #pick<T>(...items: T[]): T {
    return items[this.#number(0, items.length - 1)]
  }

  #call(...makers: (() => string)[]): string {
    return this.#pick(...makers)()
  }

  #some<T>(min: number, max: number, makeOne: () => T): T[] {
    return Array.from({ length: this.#number(min, max) }, makeOne)
  }
}

/** A number format would take digits for a part of its pattern. */
function letters(number: number): string {
  return String(number).replace(/\d/g, (digit) => 'klmnopqrst'[digit])
}
