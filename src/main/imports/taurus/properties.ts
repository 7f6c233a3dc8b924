import { member, writtenOf, type Foreign } from '../common/foreign.ts'
import { escaped } from './elements.ts'
import { givenValues } from '../common/given-values.ts'
import type { ImportOptions } from '../common/notes.ts'

/**
 * Inserts the properties that the configuration gives to JMeter: `${__P(host)}`, `${__property(host)}`.
 * @param plan text of a JMeter plan.
 */
export function withProperties(plan: string, properties: unknown, encode = escaped): string {
  // Only those that are used are read. The others configure JMeter itself, and are reported.
  return plan.replace(/\$\{__(?:P|property)\(\s*([^,(){}\s]+)\s*(?:,[^(){}]*)?\)\}/g, (whole, name: string) => {
    const value = member(properties, name)
    return value === undefined ? whole : encode(writtenOf(value))
  })
}

export function propertiesOf(config: Foreign): unknown {
  return member(member(config['modules'], 'jmeter'), 'properties')
}

/** Inserts variables and properties into a setting of the load. */
export function resolved(written: string, config: Foreign, { environments }: ImportOptions): string {
  const given = givenValues(environments)
  const env = member(config['settings'], 'env')
  return withProperties(written, propertiesOf(config), String)
    .replace(/\$\{(\w+)\}/g, (whole, name: string) => writtenOf(member(given, name) ?? member(env, name) ?? whole))
    .replace(/\$\{__P\(([^,()]+),([^()]*)\)\}/g, (_, name: string, usual: string) =>
      writtenOf(member(given, name) ?? usual),
    )
}
