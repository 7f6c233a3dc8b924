import { textParts } from '../../java/jmeter-text.ts'
import type { Survey } from './survey.ts'
import { rulesOf } from './extractor-rules.ts'
import type { PlanElement } from './document/plan.ts'
import { isScript, plainScript } from './plain/scripts.ts'
import type { PlanValues } from './values.ts'

/**
 * Thread groups pass values to each other through properties, which scripts and functions set, or through a plugin's
 * FIFO queues. A task without code can only pass on what its setup extracts.
 */
interface Passed {
  property: string
  variable: string
}

/** Registers the variables that any thread group passes to others, and returns their names. */
export function sharePassed(all: readonly PlanElement[], values: PlanValues): string[] {
  const passed = all.flatMap(passedBy)
  for (const { property, variable } of passed) values.share(property, variable)
  for (const { type, properties } of all) {
    const property = queueOf(properties.text('FifoName'))
    if (type === 'FifoPopPreProcessor' && passed.some((one) => one.property === property))
      values.define(properties.text('Variable'), `\${__P(${property})}`)
  }
  return passed.map(({ variable }) => variable)
}

/** Whether a thread group runs only once and passes a value to other groups. It is then executed before them. */
export function preparesOthers(group: PlanElement, values: PlanValues): boolean {
  const passes = [...group.all()].some((element) => passedBy(element).length > 0)
  return group.type === 'ThreadGroup' && runsOnce(group, values) && passes
}

/**
 * Whether each property that the plan sets and reads is the same as one extracted value of the setup.
 * @param setup the thread groups that become the setup.
 */
export function isSharingPlain(
  elements: readonly PlanElement[],
  setup: readonly PlanElement[],
  { survey, values }: { survey: Survey; values: PlanValues },
): boolean {
  const having = (kind: Parameters<Survey['names']>[1], name: string): PlanElement[] =>
    elements.filter((one) => survey.names([one], kind).named.has(name))
  const [written, read] = [survey.names(elements, 'propertyWrites'), survey.names(elements, 'propertyReads')]
  if (written.isOpen || (read.isOpen && written.named.size > 0)) return false
  return [...written.named].every((property) => {
    const [readers, [writer, ...others]] = [having('propertyReads', property), having('propertyWrites', property)]
    if (readers.length === 0) return true
    const [passed, ...again] = passedBy(writer!).filter((one) => one.property === property)
    const group = setup.find((one) => runsOnce(one, values) && isAlwaysIn(one, writer!))
    if (passed === undefined || group === undefined || others.length + again.length > 0) return false
    const own = [...group.all()]
    const [source = writer!, ...more] = having('writes', passed.variable)
    const isExtracted = rulesOf(source, values).some(({ name }) => name === passed.variable)
    const isEarlier = isAlwaysIn(group, source) && own.indexOf(source) <= own.indexOf(writer!)
    const isInRequest = (one: PlanElement): boolean => !isScript(one) && /Sampler|Manager$/.test(one.type)
    return (
      isExtracted &&
      isEarlier &&
      more.length === 0 &&
      !(writer!.type.endsWith('PreProcessor') && writer!.parent === source.parent) &&
      readers.every((one) => isInRequest(one) && one.parent?.type !== 'TestPlan') &&
      having('reads', passed.variable).every((one) => own.includes(one))
    )
  })
}

function isAlwaysIn(group: PlanElement, { parent }: PlanElement): boolean {
  if (parent === null || parent === group) return parent === group
  return /Sampler|^(?:Generic|Transaction|OnceOnly)Controller$/.test(parent.type) && isAlwaysIn(group, parent)
}

export function runsOnce({ properties }: PlanElement, values: PlanValues): boolean {
  const loops = properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  return [properties.text('ThreadGroup.num_threads'), loops].every((one) => (values.fixed(one)?.trim() || '1') === '1')
}

function passedBy(element: PlanElement): Passed[] {
  const { type, properties } = element
  const passing = (property: unknown, [value, ...more]: ReturnType<typeof textParts>): Passed[] =>
    typeof property === 'string' && typeof value === 'object' && value.given === null && more.length === 0
      ? [{ property, variable: value.name }]
      : []
  if (type === 'FifoPutPostProcessor')
    return passing(queueOf(properties.text('FifoName')), textParts(properties.text('Value').trim()))
  const ofScript = plainScript(element)?.shares ?? []
  const ofCalls = properties
    .settingTexts()
    .flatMap((text) => (text.includes('__setProperty') ? textParts(text) : []))
    .flatMap((part) => {
      const [name = [], value = []] =
        typeof part === 'object' && part.name === '__setProperty' ? (part.given ?? []) : []
      // A header loses the space in `__setProperty(name, ${value})` anyway.
      return passing(
        name.length === 1 && name[0],
        value.filter((one) => one !== ' '),
      )
    })
  return [...ofScript, ...ofCalls.filter(({ property }) => !ofScript.some((one) => one.property === property))]
}

function queueOf(name: string): string {
  return `queue ${name.trim()}`
}
