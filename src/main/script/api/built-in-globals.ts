import { runInNewContext } from 'node:vm'

/** Returns the properties of the global object that hold values, apart from the `hidden` ones. */
export function builtInGlobals(hidden: readonly string[]): PropertyDescriptorMap {
  const ofLanguage = new Set(runInNewContext('Object.getOwnPropertyNames(globalThis)') as string[])
  const getterOf = Reflect.get(globalThis, '__lookupGetter__') as (name: string) => unknown
  return Object.fromEntries(
    Object.getOwnPropertyNames(globalThis)
      .filter((name) => !hidden.includes(name) && getterOf.call(globalThis, name) === undefined)
      .map((name) => [
        name,
        ofLanguage.has(name) ? Object.getOwnPropertyDescriptor(globalThis, name)! : onDemand(name),
      ]),
  )
}

/** Node loads a module when one of its own globals is read, even as a descriptor. All of them take 80 ms and 10 MB. */
function onDemand(name: string): PropertyDescriptor {
  return {
    configurable: true,
    get: (): unknown => Reflect.get(globalThis, name),
    set(this: object, value: unknown) {
      Object.defineProperty(this, name, { value, writable: true, configurable: true })
    },
  }
}
