import type { AnyNode } from 'domhandler'
import { escapeField } from '../../escape-field.ts'
import { attributeOf, find, matcher, nameOf } from './dom.ts'
import { innerHtml } from './render.ts'

const isSelectedOption = matcher('option[selected]')
const isFormField = matcher('input,select,textarea,keygen')
const WITHOUT_VALUE = new Set(['submit', 'button', 'reset', 'image', 'file'])

/** Returns the value of a form field, or an array of values for a `<select multiple>`. */
export function formFieldValue(node: AnyNode | undefined): string | string[] | undefined {
  if (node === undefined) return undefined
  switch (nameOf(node)) {
    case 'input': {
      const isChoice = ['radio', 'checkbox'].includes(attributeOf(node, 'type') ?? '')
      return attributeOf(node, 'value') ?? (isChoice ? 'on' : '')
    }
    case 'button':
      return attributeOf(node, 'value') ?? ''
    case 'textarea':
      return innerHtml(node)
    case 'option':
      return valueOrHtml(node)
    case 'select': {
      const selected = find([node], isSelectedOption)
      if (attributeOf(node, 'multiple') !== undefined) return selected.map(valueOrHtml)
      return valueOrHtml(selected[0])
    }
    default:
      return undefined
  }
}

export function valueOrHtml(node: AnyNode | undefined): string {
  return node === undefined ? '' : (attributeOf(node, 'value') ?? innerHtml(node))
}

export interface FormValue {
  name: string
  value: string | string[] | undefined
}

/** Returns what a form would send. */
export function formValues(nodes: readonly AnyNode[]): FormValue[] {
  const fields = nodes.some((node) => nameOf(node) === 'form') ? find(nodes, isFormField) : nodes.filter(isFormField)
  return fields
    .filter((field) => {
      const type = attributeOf(field, 'type') ?? ''
      const isChecked = attributeOf(field, 'checked') !== undefined || !['checkbox', 'radio'].includes(type)
      return (
        attributeOf(field, 'name') &&
        attributeOf(field, 'disabled') === undefined &&
        !WITHOUT_VALUE.has(type) &&
        isChecked
      )
    })
    .map((field) => ({ name: attributeOf(field, 'name')!, value: formFieldValue(field) }))
}

/** Encodes values as a query string, sorted by name. If a name occurs several times, the last value wins. */
export function encodeValues(values: readonly FormValue[]): string {
  const byName = new Map(values.filter(({ value }) => value !== undefined).map(({ name, value }) => [name, value!]))
  return [...byName]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([name, value]) => [value].flat().map((one) => `${escapeField(name)}=${escapeField(one)}`))
    .join('&')
}
