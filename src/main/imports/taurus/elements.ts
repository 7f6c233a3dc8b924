import type { XmlNode } from '../jmeter/document/xml.ts'

/** Writes elements of a JMeter plan as text. */

type Setting = string | number | boolean | Settings | readonly (string | Settings | readonly string[])[]
export interface Settings {
  readonly [name: string]: Setting
}

/** An element, and those under it. */
export function element(type: string, name: string, settings: Settings = {}, children: readonly string[] = []): string {
  const inside = Object.entries(settings).map(([key, value]) => property(key, value))
  return `<${type} testname="${escaped(name)}">${inside.join('')}</${type}><hashTree>${children.join('')}</hashTree>`
}

function property(name: string, value: Setting): string {
  const at = `name="${escaped(name)}"`
  if (typeof value !== 'object') return `<stringProp ${at}>${escaped(String(value))}</stringProp>`
  if (!Array.isArray(value)) {
    const inside = Object.entries(value as Settings).map(([key, one]) => property(key, one))
    return `<elementProp ${at}>${inside.join('')}</elementProp>`
  }
  return `<collectionProp ${at}>${value.map((one) => property('', one as Setting)).join('')}</collectionProp>`
}

/** The variables of a plan, or the fields of a request. */
export function argumentsOf(values: readonly (readonly [name: string, value: string])[]): Settings {
  return {
    'Arguments.arguments': values.map(([name, value]) => ({
      // A text without a name is the body, as it is.
      'HTTPArgument.always_encode': name !== '',
      'Argument.name': name,
      'Argument.value': value,
    })),
  }
}

export function planText(name: string, settings: Settings, children: readonly string[]): string {
  return `<jmeterTestPlan><hashTree>${element('TestPlan', name, settings, children)}</hashTree></jmeterTestPlan>`
}

/** Serializes a parsed XML node. */
export function nodeText({ tag, attributes, children, text }: XmlNode): string {
  const names = Object.entries(attributes).map(([name, value]) => ` ${name}="${escaped(value)}"`)
  return `<${tag}${names.join('')}>${escaped(text)}${children.map(nodeText).join('')}</${tag}>`
}

export function escaped(text: string): string {
  return text
    .replace(/&/g, '&amp;')
    .replace(/</g, '&lt;')
    .replace(/"/g, '&quot;')
    .replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f]/g, '')
    .replace(/[\n\r\t]/g, (sign) => `&#${sign.charCodeAt(0)};`)
}
