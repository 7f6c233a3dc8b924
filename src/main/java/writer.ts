import { isPrimitive, type ClassNames } from './class-names.ts'
import type { Insertions } from './insertions.ts'
import { listed, stringJs, withoutNull, type Js } from './js-text.ts'
import { isJMeterType } from './jmeter-names.ts'
import type { FreshNames, Needs } from './needs.ts'
import type { Scopes } from './scopes.ts'
import type { Comment, Expression, Language, NodeOf } from './syntax.ts'

/** What is the same for all languages while a script is written. */
export interface Setting {
  language: Language
  globals: ReadonlyMap<string, string>
  needs: Needs
  names: FreshNames
  insertions: Insertions
}

/** The function or script that is being written. */
export interface Routine {
  canWait: boolean
  /** Its declared result type. */
  result?: string | undefined
}

export interface Writer extends Setting {
  scopes: Scopes
  classes: ClassNames
  methods: Map<string, { code: string; node: NodeOf<'method'> }>
  /** Those that are not written yet. */
  comments: Comment[]
  routine: Routine
  /** The names that have turned out to be assigned without a declaration. */
  loose: Set<string>
  value(node: Expression): Js
  /** A value of which only a member is used. */
  receiver(node: Expression): Js
  /** @param method the method that gets it as an argument */
  closure(node: NodeOf<'closure'>, method?: string): Js
}

/** The runtime's name for the rules of the language. */
export function dialectName({ language }: Setting): string {
  return language === 'beanshell' ? 'java' : language
}

/** Calls a function of the runtime. A text among the arguments becomes a string. */
export function helper(writer: Setting, name: string, args: readonly (Js | string)[], type?: string): Js {
  const values = args.map((arg) => (typeof arg === 'string' ? stringJs(arg) : arg))
  return { code: `${writer.needs.use(name)}(${listed(values)})`, type }
}

/** Calls one of those that each language has in its own form. */
export function operation(writer: Setting, name: string, args: readonly (Js | string)[], type?: string): Js {
  return helper(writer, writer.language === 'groovy' ? name : `${dialectName(writer)}.${name}`, args, type)
}

export function truthOf(writer: Writer, node: Expression): Js {
  const value = writer.value(node)
  return value.type === 'boolean' ? value : operation(writer, 'truth', [value], 'boolean')
}

/** A value that JavaScript joins to a string as Java does. */
export function printable(writer: Setting, value: Js): Js {
  const isAlike = /^(?:String\??|int|long|boolean|null)$/.test(value.type ?? '')
  return isAlike ? value : operation(writer, 'text', [value], 'String')
}

/** What a declared type says about its values. */
export function typeOfDeclared(type: string | undefined): string | undefined {
  if (type === undefined || /^(?:Object|byte|void)$/.test(type)) return undefined
  return isPrimitive(type) ? type : `${type}?`
}

/** Converts a value to a declared type, or with a cast. */
export function convertedTo(writer: Setting, value: Js, type: string | undefined, how = 'assign'): Js {
  if (type === undefined || type === 'Object') return value
  if (withoutNull(value.type) === type) return value.origin === 'GString' ? { ...value, origin: undefined } : value
  if (type === 'long' && /^\d+$/.test(value.code)) return { code: `${value.code}n`, type }
  if (isJMeterType(type) || (value.type === 'null' && !isPrimitive(type))) return { ...value, type: `${type}?` }
  return operation(writer, how, [value, type], typeOfDeclared(type))
}
