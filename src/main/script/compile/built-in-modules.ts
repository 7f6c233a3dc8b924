import { BuiltInFunction, Factory, ObjectValue, ValueSet } from './values.ts'

/** What the compiler needs to know about a built-in module, either one of k6's or one from `library/`. */
interface BuiltInModule {
  /** Matches the specifier. */
  specifier: RegExp
  /** Functions that block until a response arrives or time has passed. */
  waits?: readonly string[]
  /** Functions that run a function of the script and wait for it. */
  callsBack?: readonly string[]
  /** Functions that need the result of their callback at once. */
  callsAtOnce?: readonly string[]
  /** Methods that wait, on objects that the module creates. */
  methodsThatWait?: readonly string[]
  /** The exported class that has these methods. */
  className?: string
}

const HTTP_METHODS = ['get', 'post', 'put', 'patch', 'del', 'head', 'options', 'request', 'batch']

const BUILT_IN_MODULES: readonly BuiltInModule[] = [
  { specifier: /^k6$/, waits: ['sleep'], callsBack: ['group', 'check'] },
  { specifier: /^k6\/http$/, waits: HTTP_METHODS, methodsThatWait: ['submitForm', 'clickLink'] },
  { specifier: /^k6\/data$/, callsAtOnce: ['SharedArray'] },
  { specifier: /^k6\/ws$/, waits: ['connect'] },
  {
    specifier: /^k6\/(net|experimental)\/grpc$/,
    methodsThatWait: ['connect', 'invoke', 'healthCheck'],
    className: 'Client',
  },
  {
    specifier: /jslib\.k6\.io\/httpx\//,
    methodsThatWait: [...HTTP_METHODS, 'delete', 'connect', 'trace', 'execute'],
    className: 'Httpx',
  },
  { specifier: /jslib\.k6\.io\/k6chaijs\//, callsBack: ['describe'] },
  { specifier: /jslib\.k6\.io\/k6-utils\//, callsBack: ['check'] },
]

/** Models a built-in module for the analysis. Includes only the functions that wait or take a callback. */
export function valueOfBuiltIn(specifier: string): ObjectValue {
  const module = moduleOf(specifier)
  const value = new ObjectValue()
  for (const kind of ['waits', 'callsBack', 'callsAtOnce'] as const) {
    for (const name of module?.[kind] ?? []) value.property(name).add(new BuiltInFunction(name, kind))
  }
  if (module?.className !== undefined)
    value.property(module.className).add(new Factory(ValueSet.of(withMethodsOf(specifier))))
  value.property('default').add(value)
  return value
}

/** Adds the methods of {@link methodsOfBuiltIn} to an object. */
export function withMethodsOf(specifier: string, object: ObjectValue = new ObjectValue()): ObjectValue {
  for (const method of methodsOfBuiltIn(specifier)) object.property(method).add(new BuiltInFunction(method, 'waits'))
  return object
}

/** Returns the names of the methods that wait, on objects that a built-in module creates. */
export function methodsOfBuiltIn(specifier: string): readonly string[] {
  return moduleOf(specifier)?.methodsThatWait ?? []
}

/** Returns the functions of a built-in module that wait, or run a function of the script. */
export function functionsOfBuiltIn(specifier: string): readonly string[] {
  const { waits = [], callsBack = [] } = moduleOf(specifier) ?? {}
  return [...waits, ...callsBack]
}

function moduleOf(specifier: string): BuiltInModule | undefined {
  return BUILT_IN_MODULES.find((module) => module.specifier.test(specifier))
}
