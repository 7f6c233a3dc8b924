import { msg } from '../../../shared/messages/en/imports.ts'
import { decodeText } from '../../../shared/text-encoding.ts'
import { escaped } from '../common/extractions.ts'
import { text, writtenOf, type Foreign } from '../common/foreign.ts'
import type { ImportNotes, ImportOptions } from '../common/notes.ts'
import { readXml, type XmlNode } from '../jmeter/document/xml.ts'
import { argumentsOf, element, nodeText, type Settings } from './elements.ts'
import { groupElement, isGiven, unknownValue, type ExecutionLoad } from './load.ts'
import { settingEntries, settingList } from './values.ts'

/**
 * Reads the thread groups of the JMeter plan that an execution refers to, and applies the execution's load. Each group
 * gets a copy of the plan's settings, because other executions may use other plans.
 * @param title makes a name unique.
 * @param resolve inserts variables and properties into a setting of the load.
 */
export function planGroups(
  path: string,
  settings: Foreign,
  load: ExecutionLoad,
  { title, resolve }: Record<'title' | 'resolve', (written: string) => string>,
  { readFile }: ImportOptions,
  notes: ImportNotes,
): string[] {
  const nodes = switched(nodesOf(path, readFile, notes) ?? [], settings)
  const elements = nodes.flatMap((node, i) => {
    const next = nodes[i + 1]
    return node.tag === 'hashTree' ? [] : [{ node, inside: next?.tag === 'hashTree' ? next : undefined }]
  })
  const isGroup = ({ node }: (typeof elements)[number]): boolean =>
    /ThreadGroup$/.test(node.tag) &&
    node.attributes['enabled'] !== 'false' &&
    settingOf(node, 'ThreadGroup.num_threads') !== '0'
  const groups = elements.filter(isGroup)
  const common = [
    ...elements
      .filter(({ node }) => !/ThreadGroup$/.test(node.tag))
      .map(({ node, inside }) => `${nodeText(node)}${inside === undefined ? '' : nodeText(inside)}`),
    // They replace the variables of the plan.
    element('Arguments', 'variables', argumentsOf(settingEntries(settings['variables']))),
  ]
  const main = groups.filter(({ node }) => !/(?:Setup|Post)ThreadGroup$/.test(node.tag))
  const shares =
    load.users === undefined
      ? main.map(({ node }) => writtenUsers(node))
      : sharesOf(
          main.map(({ node }) => usersOf(node)),
          load.users,
        )
  const allUsers = main.reduce((sum, { node }) => sum + usersOf(node), 0)
  return groups.map(({ node, inside }) => {
    const children = [...(inside?.children ?? []).map(nodeText), ...common]
    const name = title(node.attributes['testname'] ?? '')
    const at = main.findIndex((one) => one.node === node)
    return at === -1 || !isGiven(load)
      ? `${nodeText({ ...node, attributes: { ...node.attributes, testname: name } })}<hashTree>${children.join('')}</hashTree>`
      : groupElement(
          name,
          { ...load, ...rampOf(node, load, resolve, notes), users: shares[at] },
          children,
          usersOf(node) / allUsers,
          keptBy(node),
        )
  })
}

function settingOf({ children }: XmlNode, name: string): string {
  return children.find(({ attributes }) => attributes['name'] === name)?.text ?? ''
}

function keptBy(group: XmlNode): Settings {
  const names = ['ThreadGroup.on_sample_error', 'ThreadGroup.same_user_on_next_iteration']
  return Object.fromEntries(names.map((name) => [name, settingOf(group, name)]))
}

/** Without `ramp-up`, a thread group keeps its own. */
function rampOf(
  group: XmlNode,
  { ramp, hold, iterations }: ExecutionLoad,
  resolve: (written: string) => string,
  notes: ImportNotes,
): Partial<ExecutionLoad> {
  if (ramp > 0) return {}
  const written = resolve(settingOf(group, 'ThreadGroup.ramp_time'))
  if (Number.isNaN(Number(written))) notes.unknownLoad(written, unknownValue(written), 0)
  return { ramp: Number(written) || 0, iterations: iterations ?? (hold > 0 ? undefined : '1') }
}

/** Applies `enable` and `disable`, which name elements at any depth. `*` and `?` are wildcards. */
function switched(nodes: XmlNode[], settings: Foreign): XmlNode[] {
  const [on, off] = ['enable', 'disable'].map((key) => settingList(member(settings, key)).map(writtenOf))
  const change = (node: XmlNode): XmlNode => {
    const name = node.attributes['testname']
    if (name === undefined) return { ...node, children: node.children.map(change) }
    const fits = (pattern: string): boolean =>
      new RegExp(`^${escaped(pattern).replaceAll('\\*', '.*').replaceAll('\\?', '.')}$`).test(name)
    const isOn = on!.some(fits)
    return isOn || off!.some(fits) ? { ...node, attributes: { ...node.attributes, enabled: String(isOn) } } : node
  }
  return nodes.map(change)
}

function member(settings: Foreign, name: string): unknown {
  return (settings['modifications'] as Foreign | undefined)?.[name]
}

/** The elements under the test plan, each followed by the tree below it. Null if the file cannot be read, which is reported. */
function nodesOf(path: string, readFile: ImportOptions['readFile'], notes: ImportNotes): XmlNode[] | null {
  if (readFile === undefined) {
    notes.skip(path, 'plan-beside')
    return null
  }
  try {
    const [tree] = readXml(decodeText(readFile(path), path), msg('import.jmeter')).children
    const [plan, inside] = tree?.children ?? []
    if (plan !== undefined && settingOf(plan, 'TestPlan.serialize_threadgroups') === 'true')
      notes.skip(`TestPlan.serialize_threadgroups (${path})`, 'unread-setting')
    const variables = plan?.children.find(({ attributes }) => attributes['name'] === 'TestPlan.user_defined_variables')
    const own =
      variables === undefined ? [] : [{ ...variables, tag: 'Arguments', attributes: { testname: 'variables' } }]
    return [...own, ...(inside?.children ?? [])]
  } catch (error) {
    notes.skip({ what: path, gap: 'verdict' }, 'unreadable', { why: (error as Error).message })
    return null
  }
}

function usersOf(group: XmlNode): number {
  return Number(writtenUsers(group)) || 1
}

/** It can be a property or a variable. */
function writtenUsers(group: XmlNode): string {
  const written = group.children.find(({ attributes }) =>
    /^(?:ThreadGroup\.num_threads|TargetLevel)$/.test(attributes['name'] ?? ''),
  )
  return text(written?.text)?.trim() || '1'
}

/** Divides the users of the execution among the thread groups in proportion to those of the plan. */
function sharesOf(users: readonly number[], total: string): string[] {
  const sum = users.reduce((all, one) => all + one, 0)
  const number = Number(total)
  return users.map((one) => (Number.isFinite(number) ? String(Math.max(1, Math.round((number * one) / sum))) : total))
}
