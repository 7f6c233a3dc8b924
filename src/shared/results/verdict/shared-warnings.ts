import { msg } from '../../messages/en/code.ts'
import type { Warning } from '../ending.ts'
import { FURTHER_NAMES, maybeAmong, namesText, type SharedUse } from '../shared-uses.ts'
import type { Summary } from '../summary.ts'
import { warning } from './decide-ending.ts'

type Machine = Summary['nodes'][number]

/** Says where users have not seen what others have put into `pm.shared`. Only for a whole run. */
export function sharedWarnings({ nodes }: Pick<Summary, 'nodes'>): Warning[] {
  const here = (node: Machine, use: SharedUse): string[] => node.sharedValues?.[use] ?? []
  const elsewhere = (node: Machine, use: SharedUse): string[] =>
    nodes.flatMap((other) => (other === node ? [] : here(other, use)))
  const rules = {
    'shared.setElsewhere': (node: Machine) =>
      maybeAmong(here(node, 'read'), elsewhere(node, 'set')).filter(
        (name) => name === FURTHER_NAMES || !here(node, 'set').includes(name),
      ),
    'shared.changedApart': (node: Machine) => maybeAmong(here(node, 'changed'), elsewhere(node, 'changed')),
    'shared.late': (node: Machine) => here(node, 'late'),
  }
  return (Object.keys(rules) as (keyof typeof rules)[]).flatMap((key) => {
    const affected = nodes.filter((node) => rules[key](node).length > 0)
    const values = {
      nodes: affected.map(({ name }) => name).join(', '),
      names: namesText(affected.flatMap(rules[key])),
    }
    return affected.length === 0 ? [] : warning('shared-values', msg(key, values))
  })
}
