import type { PlanElement } from './plan.ts'
import { plainScript } from './scripts.ts'
import type { PlanValues } from './values.ts'

/**
 * Thread groups pass values to each other through properties, which scripts and functions set, or through a plugin's
 * FIFO queues. A thread group that has a single iteration and passes a value is executed before the others.
 */

interface Passed {
  property: string
  variable: string
}

const SET_PROPERTY = /\$\{__setProperty\(\s*([^,(){}]+),\s*\$\{([^{}]+)\}/g
const PUT_PROPERTY = /props\.put\(\s*["']([^"']+)["']\s*,\s*vars\.get\(\s*["']([^"']+)/g
const ONLY_VARIABLE = /^\$\{([^{}]+)\}$/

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

/** Whether a thread group runs only once and passes a value to other groups. */
export function preparesOthers(group: PlanElement, values: PlanValues): boolean {
  const { type, properties } = group
  const loops = properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  const isOnce = [properties.text('ThreadGroup.num_threads'), loops].every((one) => values.fixed(one)?.trim() === '1')
  return type === 'ThreadGroup' && isOnce && [...group.all()].some((element) => passedBy(element).length > 0)
}

function passedBy(element: PlanElement): Passed[] {
  const { type, properties } = element
  if (type === 'FifoPutPostProcessor') {
    const [, variable] = ONLY_VARIABLE.exec(properties.text('Value').trim()) ?? []
    return variable === undefined ? [] : [{ property: queueOf(properties.text('FifoName')), variable }]
  }
  const written = properties.allText()
  const found = [SET_PROPERTY, PUT_PROPERTY].flatMap((pattern) =>
    [...written.matchAll(pattern)].map(([, property, variable]) => ({ property: property!, variable: variable! })),
  )
  return [...(plainScript(element)?.shares ?? []), ...found]
}

function queueOf(name: string): string {
  return `queue ${name.trim()}`
}
