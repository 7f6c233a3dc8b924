import type { AnyNode } from 'acorn'
import type { SourceModule } from './source-module.ts'
import type { FunctionValue, ValueSet } from './values.ts'

/** A place where a function of the script or of a built-in module may be called. */
export interface CallSite {
  /** The call, or the property that is read through a getter. */
  node: AnyNode
  module: SourceModule
  /** The function that contains the call. */
  caller: FunctionValue
  place: CallPlace
  /** The functions that are called, as far as the values are known. */
  targets: ValueSet | undefined
  /** Methods of the same name on other objects. They are possible targets if the object is not known. */
  sameNamed?: ValueSet | undefined
  /** The object whose method is called. */
  object?: ValueSet | undefined
  /** The name of the method, or of a global function. */
  method?: string | undefined
  /** The values of the arguments. */
  arguments: readonly (ValueSet | undefined)[]
}

/** The part of a function that contains a call. A call can wait only in the body. */
export type CallPlace = 'body' | 'parameter' | 'field' | 'pattern' | 'superclass'
