/** The `module` of a file. */
export interface ModuleObject {
  exports: unknown
}

const exportsOf = ({ exports }: ModuleObject): Record<PropertyKey, unknown> =>
  Object(exports) as Record<PropertyKey, unknown>

function get(module: ModuleObject, name: PropertyKey): unknown {
  const exports = exportsOf(module)
  return name === 'default' && !(name in exports) ? module.exports : exports[name]
}

const NAMESPACE: ProxyHandler<ModuleObject> = {
  get,
  set: (module, name, value) => Reflect.set(exportsOf(module), name, value),
  has: (module, name) => name === 'default' || name in exportsOf(module),
  ownKeys: (module) => [...new Set(['default', ...Object.keys(exportsOf(module))])],
  getOwnPropertyDescriptor: (module, name) =>
    name === 'default' || Object.hasOwn(exportsOf(module), name)
      ? { value: get(module, name), enumerable: true, writable: true, configurable: true }
      : undefined,
}

/** What an `import` gets from a CommonJS module. As in k6, it follows later changes of `module.exports`. */
export function namespaceOf(module: ModuleObject): Readonly<Record<string, unknown>> {
  return new Proxy(module, NAMESPACE) as never
}

/** `export * from …`, for a module whose names the compiler does not know. */
export function exportAll(target: object, source: Readonly<Record<string, unknown>>): void {
  for (const name in source) {
    if (name === 'default' || name in target) continue
    Object.defineProperty(target, name, { enumerable: true, get: () => source[name] })
  }
}
