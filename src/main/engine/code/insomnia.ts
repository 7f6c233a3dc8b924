import { isRecord } from '../../../shared/records.ts'
import type { Pm } from './pm.ts'
import type { VariableScope } from './variable-scopes.ts'

/** The object `insomnia` of Insomnia's scripts. It is `pm`, except for what is written here. */
export function insomniaOf(pm: Pm): object {
  // An import without a chosen environment has no variables of the collection. Both names then mean the same.
  const hasOneScope = Object.keys(pm.collectionVariables.toObject()).length === 0
  const environment = { ...environmentOf(pm.environment), name: Reflect.get(pm.environment, 'name') as unknown }
  const baseEnvironment = hasOneScope ? environment : environmentOf(pm.collectionVariables)
  const globals = environmentOf(pm.globals)
  const scopes = [pm.variables, pm.iterationData, pm.environment, pm.collectionVariables, pm.globals]
  const own = {
    environment,
    baseEnvironment,
    collectionVariables: baseEnvironment,
    globals,
    baseGlobals: globals,
    variables: {
      ...environmentOf(pm.variables),
      // An empty value does not hide that of an outer scope.
      get: (name: string): unknown => scopes.map((scope) => scope.get(name)).find(Boolean),
    },
    get info(): object {
      return { ...pm.info, iteration: pm.info.iteration + 1 }
    },
    get response(): object | undefined {
      const { response } = pm
      return response && Object.defineProperty(response, 'body', { get: () => response.text(), configurable: true })
    },
    // Scripts may wait for a test.
    test: Object.assign(
      async (name: unknown, check: () => unknown): Promise<void> => {
        let result: unknown
        pm.test(name, () => (result = check()))
        await Promise.allSettled([result])
      },
      { skip: () => {} },
    ),
  }
  return new Proxy(own, { get: (_, name) => Reflect.get(name in own ? own : pm, name) as unknown })
}

function environmentOf(scope: VariableScope): Record<string, (name: string, value?: unknown) => unknown> {
  const unset = (name: string): void => {
    for (const [path] of pathsIn(name, scope.get(name))) scope.unset(path)
  }
  return {
    has: (name) => scope.has(name),
    get: (name) => scope.get(name),
    set: (name, value) => {
      if (value === null) return
      unset(name)
      for (const [path, inner] of pathsIn(name, value)) scope.set(path, inner)
    },
    unset,
    clear: () => scope.clear(),
    replaceIn: (text) => scope.replaceIn(text),
    toObject: () => {
      const all = scope.toObject()
      const inner = new Set(
        Object.entries(all)
          .flatMap(([name, value]) => pathsIn(name, value).slice(1))
          .map(([path]) => path),
      )
      return Object.fromEntries(Object.entries(all).filter(([name]) => !inner.has(name)))
    },
  }
}

const MAX_DEPTH = 5

/** Templates read into objects, as in `_.user.id`. In an imported request, that path is the name of a variable. */
function pathsIn(name: string, value: unknown, depth = 0): [path: string, value: unknown][] {
  const members = depth < MAX_DEPTH && (isRecord(value) || Array.isArray(value)) ? Object.entries(value) : []
  return [[name, value], ...members.flatMap(([key, inner]) => pathsIn(`${name}.${key}`, inner, depth + 1))]
}
