import type { ScriptReply } from './host.ts'

/** A symbol, so that scripts do not see the method. */
export const MAKE_FIELDS_OWN: unique symbol = Symbol('make fields own')
export const DROP_BODY: unique symbol = Symbol('drop body')
export const REPLY: unique symbol = Symbol('reply')

/**
 * An object whose fields are getters of its class, because most of them are never read. In k6 they are ordinary
 * properties, so compiled code converts them before it lists or copies them (`compile/print-module.ts`).
 */
export abstract class LazyFields {
  abstract [MAKE_FIELDS_OWN](): void

  [DROP_BODY](): void {}

  [REPLY](): ScriptReply | undefined {
    return undefined
  }

  hasOwnProperty(name: PropertyKey): boolean {
    this[MAKE_FIELDS_OWN]()
    return Object.hasOwn(this, name)
  }

  propertyIsEnumerable(name: PropertyKey): boolean {
    this[MAKE_FIELDS_OWN]()
    return Object.prototype.propertyIsEnumerable.call(this, name)
  }
}

/** Returns the value, with its fields as ordinary properties. */
export function withOwnFields(value: unknown): unknown {
  if (value instanceof LazyFields) value[MAKE_FIELDS_OWN]()
  return value
}

/** Returns a response whose body the script cannot read (`compile/unread-bodies.ts`), after freeing that body. */
export function withoutBody(value: unknown): unknown {
  if (value instanceof LazyFields) value[DROP_BODY]()
  return value
}

/** What the host has delivered, if the value is a response. */
export function replyOf(value: unknown): ScriptReply | undefined {
  return value instanceof LazyFields ? value[REPLY]() : undefined
}

/** Adds a setter to each getter of a class, because scripts may change any field, as in `response.status = 200`. */
export function allowAssignments(prototype: LazyFields): void {
  for (const [name, field] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
    if (field.get === undefined || field.set !== undefined) continue
    Object.defineProperty(prototype, name, {
      set(this: LazyFields, value: unknown) {
        this[MAKE_FIELDS_OWN]()
        Object.defineProperty(this, name, { value, enumerable: true, writable: true, configurable: true })
      },
    })
  }
}
