import type { AnyNode } from 'acorn'
import type { SourceModule } from './source-module.ts'

/**
 * The values that the compiler follows through a script: functions, and the objects that contain them. Numbers, texts
 * and other data are left out.
 */
export type Value = ObjectValue | FunctionValue | BuiltInFunction | LibraryValue

/**
 * Limit of objects in one set. Without it, a function that receives all objects of a library would make the analysis
 * slow. Objects beyond the limit are treated as unknown.
 */
const MAX_OBJECTS = 30

/** Thrown when functions of the script call each other in too many ways. */
export class TooComplexError extends Error {}

let stepsLeft = Infinity

/** Limits how often values are added to sets, as this can grow with the square of the script's size. */
export function limitSteps(steps: number): void {
  stepsLeft = steps
}

/** All values that a variable, a property or an expression can have. */
export class ValueSet {
  private readonly known = new Set<Value>()
  private objects = 0
  private readonly listeners: { listener: (value: Value) => void; next: number }[] = []
  /** Listeners before this index already have all values. `notify` skips them, because there can be thousands. */
  private upToDate = 0
  private readonly order: Value[] = []
  private targets: Set<ValueSet> | undefined

  static of(...values: (Value | undefined)[]): ValueSet {
    const set = new ValueSet()
    for (const value of values) if (value !== undefined) set.add(value)
    return set
  }

  /** Joins sets. Those that are undefined have no values. */
  static union(...sets: (ValueSet | undefined)[]): ValueSet | undefined {
    const known = sets.filter((set) => set !== undefined)
    if (known.length < 2) return known[0]
    const union = new ValueSet()
    for (const set of known) set.flowInto(union)
    return union
  }

  get values(): readonly Value[] {
    return this.order
  }

  add(value: Value): void {
    if (this.known.has(value)) return
    if (--stepsLeft < 0) throw new TooComplexError()
    if (value instanceof ObjectValue && !(value instanceof FunctionValue) && ++this.objects > MAX_OBJECTS) return
    this.known.add(value)
    this.order.push(value)
    this.upToDate = 0
    if (this.listeners.length > 0) notifyLater(this)
  }

  /** Adds all current and future values of this set to `target`. */
  flowInto(target: ValueSet): void {
    if (target === this || this.targets?.has(target) === true) return
    this.targets ??= new Set()
    this.targets.add(target)
    this.forEach((value) => target.add(value))
  }

  /** Calls the listener once for each value, now and whenever one is added. */
  forEach(listener: (value: Value) => void): void {
    this.listeners.push({ listener, next: 0 })
    if (this.order.length > 0) notifyLater(this)
  }

  /** Passes on the values that listeners have not received yet. */
  notify(): void {
    const { length } = this.order
    for (let i = this.upToDate; i < this.listeners.length; i++) {
      const entry = this.listeners[i]!
      while (entry.next < this.order.length) entry.listener(this.order[entry.next++]!)
    }
    if (this.order.length === length) this.upToDate = this.listeners.length
  }
}

/** Sets with new values. They are processed in a loop, because the chains of sets are too long for recursion. */
const waiting: ValueSet[] = []
let notifying = false

function notifyLater(set: ValueSet): void {
  waiting.push(set)
  if (notifying) return
  notifying = true
  try {
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) next.notify()
  } finally {
    notifying = false
    waiting.length = 0
  }
}

/** An object, array, class instance or module that the script creates at one place. */
export class ObjectValue {
  /** Values of array elements and of properties with computed names. */
  readonly elements = new ValueSet()
  /** The values of all properties and elements. */
  readonly contents = new ValueSet()
  /** The text of the property `key`. Babel describes the methods of a class as `{ key: 'get', value: function … }`. */
  key: string | undefined
  /** A built-in object such as an array or Map, which has only built-in methods. */
  readonly isNative: boolean
  private readonly properties = new Map<string, ValueSet>()
  private readonly derived = new Set<ObjectValue>()

  constructor(isNative = false) {
    this.isNative = isNative
    this.elements.flowInto(this.contents)
  }

  property(name: string): ValueSet {
    let values = this.properties.get(name)
    if (values === undefined) {
      values = new ValueSet()
      this.properties.set(name, values)
      values.flowInto(this.contents)
      if (!this.isNative) this.elements.flowInto(values)
      for (const child of this.derived) values.flowInto(child.property(name))
    }
    return values
  }

  /** Unlike {@link property}, this does not create the property. */
  knownProperty(name: string): ValueSet | undefined {
    return this.properties.get(name)
  }

  /** Gives this object all properties of `parents`, which are prototypes or objects that are copied into it. */
  inherit(parents: ValueSet | undefined): void {
    parents?.forEach((parent) => {
      if (!(parent instanceof ObjectValue) || parent === this || parent.derived.has(this)) return
      parent.derived.add(this)
      parent.elements.flowInto(this.elements)
      for (const [name, values] of parent.properties) values.flowInto(this.property(name))
    })
  }
}

/** A function or class without source code, of which only the result is known. */
export class Factory extends ObjectValue {
  readonly result: ValueSet

  constructor(result: ValueSet) {
    super()
    this.result = result
  }
}

/** The syntactic kind of a function. It decides how the function can be made to wait. */
export type FunctionKind = 'function' | 'method' | 'getter' | 'setter' | 'constructor' | 'module'

/** A function of the script, a class (as its constructor), or the code of a module outside of functions. */
export class FunctionValue extends ObjectValue {
  readonly node: AnyNode
  readonly module: SourceModule
  readonly kind: FunctionKind
  readonly isAsync: boolean
  readonly parameters: ValueSet[] = []
  /** The array of a rest parameter. */
  rest: ObjectValue | undefined
  /** The object `arguments`. */
  readonly arguments = new ObjectValue(true)
  readonly returns = new ValueSet()
  /** What `new` creates. */
  readonly instance = new ObjectValue()
  /** The values of `this`. */
  readonly self = ValueSet.of(this.instance)
  /** The values of the outer variables that it uses. Only known if its body was skipped (`skipped-functions.ts`). */
  closure: readonly ValueSet[] = []
  /** Whether the function contains an `await` of its own. */
  awaits = false
  /** Whether it is the code of a CommonJS module in a bundle (`bundled-modules.ts`). */
  isBundledModule = false
  /** Whether the function is called with `new`. */
  isConstructor: boolean

  constructor(node: AnyNode, module: SourceModule, kind: FunctionKind, isAsync: boolean) {
    super()
    this.node = node
    this.module = module
    this.kind = kind
    this.isAsync = isAsync
    this.isConstructor = kind === 'constructor'
    this.property('prototype').add(this.instance)
  }

  /** Records that values are passed as the argument at this position; undefined: at any position. */
  accept(values: ValueSet | undefined, position?: number): void {
    if (values === undefined) return
    values.flowInto(this.arguments.elements)
    if (position === undefined) for (const parameter of this.parameters) values.flowInto(parameter)
    const parameter = position === undefined ? undefined : this.parameters[position]
    if (parameter !== undefined) values.flowInto(parameter)
    else if (this.rest !== undefined) values.flowInto(this.rest.elements)
  }

  /** Lets each argument also reach all later parameters, because `bind` may have set the first ones. */
  shiftArguments(): void {
    const all = this.rest === undefined ? this.parameters : [...this.parameters, this.rest.elements]
    for (const [i, parameter] of all.entries()) for (const later of all.slice(i + 1)) parameter.flowInto(later)
  }
}

/**
 * - `waits`: ends when a response has arrived, or time has passed.
 * - `callsBack`: calls functions that it is given, and waits for them.
 * - `callsAtOnce`: needs the result of its callback at once.
 */
export type BuiltInKind = 'waits' | 'callsBack' | 'callsAtOnce'

/** A function of k6 or of our own library. */
export class BuiltInFunction {
  readonly name: string
  readonly kind: BuiltInKind

  constructor(name: string, kind: BuiltInKind) {
    this.name = name
    this.kind = kind
  }
}

/** Anything that comes from a library whose code is not followed. */
export class LibraryValue {
  readonly module: SourceModule
  /** What the script gives to the library. */
  readonly received = new ValueSet()

  constructor(module: SourceModule) {
    this.module = module
  }
}

/** Returns the possible elements of these arrays, and the possible property values of other objects. */
export function elementsOf(set: ValueSet | undefined): ValueSet | undefined {
  if (set === undefined) return undefined
  const elements = new ValueSet()
  set.forEach((value) => {
    if (value instanceof ObjectValue) value.contents.flowInto(elements)
    // An entry of a Map or of Object.entries(), such as [name, action], is modelled as just its value. So destructuring
    // that value must return the value itself.
    if (!(value instanceof ObjectValue) || value instanceof FunctionValue) elements.add(value)
  })
  return elements
}
