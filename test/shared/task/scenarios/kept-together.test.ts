import { expect, test } from 'vitest'
import { JMETER_ADAPTER } from '../../../../src/shared/task/code-modules.ts'
import { keptTogether } from '../../../../src/shared/task/scenarios/kept-together.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://shop.test/' }
const load = { users: 2, duration: '1s' }

/** @param scripts of the scenarios `a`, `b`, … @param stages of the first, by `once`. */
function kept(scripts: string[], stages: Record<string, string> = {}, code?: string) {
  const once = Object.entries(stages).map(([name, before]) => ({ name, once: name, request, before }))
  const stepsOf = (before: string, i: number) => [{ name: 'page', request, before }, ...(i === 0 ? once : [])]
  const scenarios = Object.fromEntries(scripts.map((one, i) => ['abc'[i], { load, steps: stepsOf(one, i) }]))
  const { scenarios: names, isForTeardown } = keptTogether(requireTaskSpec({ scenarios, ...(code && { code }) }))
  return names.join('') + (isForTeardown ? ' teardown' : '')
}

test.each([
  [["pm.shared.get('n')", "pm.shared.has('n')"], ''],
  [["pm.shared.update('n', (n) => n + 1)", "pm.shared.get('n')", "pm.shared.get('other')"], 'ab'],
  [["pm.shared.set('n' + 1, 1)", "pm.shared.get('other')", 'let shared = new Map(); shared.set(1, 2)'], 'ab'],
  [["pm.shared.unset('n')", 'pm.shared.keys()', "eval('1')"], 'abc'],
  [['const { shared } = pm', 'const all = pm.shared', '1'], 'ab'],
  [["pm.queues.put('q', 1)", '1', "await pm.queues.take('q')"], 'ac'],
  [["props.put('n', 1); counter('a', 'false')"], ''],
])('of the scenarios %j, these stay on one machine: %j', (scripts, names) => {
  expect(kept(scripts)).toBe(names)
})

test('what only a setup or teardown changes keeps nothing together, unlike a login', () => {
  const set = "pm.shared.set('n', 1)"
  expect(kept(["pm.shared.get('n')"], { setup: set, teardown: "pm.shared.update('n', String)" })).toBe('')
  expect(kept(['1', "pm.shared.get('n')"], { user: set })).toBe('ab')
})

test('a teardown needs the machine of the users only for the values that they change', () => {
  expect(kept(['1', "pm.shared.set('n', 1)"], { teardown: "pm.shared.get('n')" })).toBe('b teardown')
  expect(kept(['1', "pm.shared.set('n', 1)"], { teardown: "pm.shared.get('m')" })).toBe('b')
})

test('a function of the task counts for the scenarios that call it', () => {
  expect(kept(['1', 'next()'], {}, "function next() { pm.shared.update('n', String) }")).toBe('b')
})

test.each([
  [["__P('host'); props.get('token')", "counter('a', 'TRUE'); nextCount('b', '1', '1', '', { perUser: true })"], ''],
  [["counter('a', 'FALSE')", "nextCount('b', '1', '1', '')", '__P(String(1))'], 'ab'],
  [["__setProperty('token', 'a')", "props.get('token')", "__P('host')"], 'ab'],
  [["putAt(props, 'token', 'a')", "JMeterUtils.getProperty('token')", "__property('token')"], 'abc'],
  [["JMeterUtils.getJMeterProperties().put('n' + 1, 'a')", "__P('host')"], 'ab'],
])('of the thread groups %j, these stay on one machine: %j', (scripts, names) => {
  const adapter = `const { props, counter, nextCount, putAt, JMeterUtils, __P, __property, __setProperty } = require('${JMETER_ADAPTER}')`
  expect(kept(scripts, {}, adapter)).toBe(names)
})
