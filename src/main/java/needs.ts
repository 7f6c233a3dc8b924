import { withoutNull, type Js } from './js-text.ts'

const RESERVED =
  `arguments async await break case catch class const continue debugger default delete do else enum eval export
  extends finally function implements import in instanceof interface let package private protected public require static super
  switch this throw try typeof undefined var void with yield`.split(/\s+/)

const STORES = new Map<string | undefined, readonly [Access, Access]>([
  ['JMeterVariables', ['reads', 'writes']],
  ['Properties', ['propertyReads', 'propertyWrites']],
  ['JMeterUtils', ['propertyReads', 'propertyWrites']],
])

type Access = 'reads' | 'writes' | 'propertyReads' | 'propertyWrites'

/** The names of variables and properties; null if some are computed. */
export type Accesses = Record<Access, string[] | null>

/** What a script needs from outside. It lasts from one pass of the writer to the next. */
export class Needs {
  readonly imports = new Set<string>()
  readonly accesses: Accesses = { reads: [], writes: [], propertyReads: [], propertyWrites: [] }
  /** Names that the variables of the script must not hide. */
  readonly reserved = new Set(RESERVED)
  waits = false
  /** A search for an equal String would not find it there. */
  hasGStringInList = false

  collected(items: readonly Js[]): void {
    this.hasGStringInList ||= items.some(({ origin }) => origin === 'GString')
  }

  /** @param path a name of `stampede/jmeter`, or a member of one */
  use(path: string): string {
    const [root = path] = path.split('.')
    this.imports.add(root)
    this.reserved.add(root)
    return path
  }

  /** Notes calls like `vars.put('id', …)`. */
  called(type: string | undefined, method: string, key: Js | undefined): void {
    if (type === undefined && method === 'getVariables') this.passedOn('JMeterVariables')
    if (type === undefined && method === 'getProperties') this.passedOn('Properties')
    const store = STORES.get(withoutNull(type))
    if (!store || !key) return
    const name = /^'([^'\\]*)'$/.exec(key.code)?.[1]
    for (const access of method === 'remove' ? store : [store[/^(?:put|set)/.test(method) ? 1 : 0]]) {
      const names = this.accesses[access]
      this.accesses[access] = names && name !== undefined ? [...new Set([...names, name])] : null
    }
  }

  /** Once `vars` or `props` is passed on as a value, anything can happen to it. */
  passedOn(type: string | undefined): void {
    for (const access of STORES.get(withoutNull(type)) ?? []) this.accesses[access] = null
  }
}

/** Gives out names that occur nowhere in a script. */
export class FreshNames {
  private readonly counts = new Map<string, number>()
  private readonly taken: Set<string>

  constructor(text: string, needs: Needs) {
    this.taken = new Set([...(text.match(/[\p{L}\d_$]+/gu) ?? []), ...needs.reserved])
  }

  like(wish: string): string {
    let name = wish
    let count = this.counts.get(wish) ?? 1
    while (this.taken.has(name)) name = `${wish}${++count}`
    this.counts.set(wish, count)
    this.taken.add(name)
    return name
  }
}
