import { JMETER_TYPES, type JMeterType, type MethodOf } from '../../../java/jmeter-names.ts'
import { methods } from '../../../java/runtime/dispatch.ts'

type Method = (...given: unknown[]) => unknown
export type JavaObject<Type extends JMeterType> = Record<MethodOf<Type>, Method>

const SELF = Symbol('self')

/**
 * Gives a function that makes the objects of a type. They share their methods, which check the arguments, so that a user
 * costs little.
 */
export function jmeterClass<Type extends JMeterType, Self>(
  type: Type,
  implementation: Record<MethodOf<Type>, (self: Self, ...given: never[]) => unknown>,
): (self: Self) => JavaObject<Type> {
  let receiver: Self
  const overloads = JMETER_TYPES[type].map((signature): [string, Method] => {
    const method = implementation[signature.split('(')[0] as MethodOf<Type>]
    return [signature.split(':')[0]!, (...given) => method(receiver, ...(given as never[])) ?? null]
  })
  const checked = methods(Object.fromEntries(overloads)) as Record<string, Method>
  const prototype: Record<string, Method> = {}
  for (const name of Object.keys(implementation)) {
    prototype[name] = function (this: { [SELF]: Self }, ...given) {
      receiver = this[SELF]
      return checked[name]!(...given)
    }
  }
  return (self) => Object.assign(Object.create(prototype) as JavaObject<Type>, { [SELF]: self })
}
