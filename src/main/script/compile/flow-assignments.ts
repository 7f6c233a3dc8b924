import type { Pattern } from 'acorn'
import { noteGetter, readProperty, valuesOfVariable, writeProperty, type FlowContext } from './flow-context.ts'
import { keyName } from './symbol-keys.ts'
import { elementsOf, ValueSet } from './values.ts'

/** Records that values are assigned to a variable, a property or a pattern. */
export function assign(target: Pattern, values: ValueSet | undefined, context: FlowContext): void {
  switch (target.type) {
    case 'Identifier': {
      const variable = context.module.variables.get(target)
      if (variable !== undefined) values?.flowInto(valuesOfVariable(variable, context))
      else values?.flowInto(context.script.global.property(target.name))
      return
    }
    case 'MemberExpression': {
      const object = context.follow(target.object, context)
      if (target.computed) context.follow(target.property, context)
      if (values !== undefined) writeProperty(object, keyName(target, context.module), values, context)
      return
    }
    case 'AssignmentPattern':
      return assign(target.left, ValueSet.union(values, context.follow(target.right, context)), context)
    case 'RestElement':
      return assign(target.argument, values, context)
    case 'ArrayPattern': {
      const elements = elementsOf(values)
      for (const element of target.elements) if (element !== null) assign(element, elements, context)
      return
    }
    case 'ObjectPattern':
      for (const property of target.properties) {
        if (property.type === 'RestElement') assign(property.argument, values, context)
        else {
          if (property.computed) context.follow(property.key, context)
          const name = keyName(property, context.module)
          noteGetter(property, values, name, { ...context, place: 'pattern' })
          const { own, sameNamed } = readProperty(values, name, context)
          assign(property.value, ValueSet.union(own, sameNamed), context)
        }
      }
  }
}
