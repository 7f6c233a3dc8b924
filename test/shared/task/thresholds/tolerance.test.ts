import { expect, test } from 'vitest'
import { chosenScenario } from '../../../../src/main/task-files/fields/scenarios.ts'
import { taskCommand } from '../../../../src/shared/task/commands/task-command.ts'
import { enabledSpec } from '../../../../src/shared/task/scenarios/enabled-spec.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://127.0.0.1/' }
const load = { rate: 1, duration: '10s' }
const steps = (...names: string[]) => names.map((name) => ({ name, request }))
const shop = (tolerances: unknown[]) => ({ load, steps: steps('login', 'Log out'), tolerances })

test('tolerances get their canonical form', () => {
  const written = ['50 ms AND 20 %', { login: '1.5s' }, "'Log out': 0%"]
  expect(requireTaskSpec(shop(written)).tolerances).toEqual(['20% and 50ms', 'login: 1.5s', '"Log out": 0%'])
})

test.each([
  [['20'], '"20" is not a valid tolerance.'],
  [[20], '"20" is not a valid tolerance.'],
  [['20% or 5ms'], '"20% or 5ms" is not a valid tolerance.'],
  [['20% and 30%'], '"20% and 30%" is not a valid tolerance.'],
  [['-5%'], '"-5%" is not a valid tolerance.'],
  [['logn: 20%'], 'There is no step, transaction or scenario named "logn".'],
  [['20%', '5ms'], '"5ms" applies to the same as an earlier tolerance.'],
])('%j is refused', (tolerances, message) => {
  expect(parseTaskSpec(shop(tolerances))).toMatchObject({ ok: false, problems: [{ message }] })
})

test('the tolerance of a disabled step is left out with it', () => {
  const task = { ...shop(['10%', 'login: 50%']), steps: [{ name: 'login', request, disabled: true }, ...steps('a')] }
  expect(enabledSpec(requireTaskSpec(task)).tolerances).toEqual(['10%'])
})

test('a scenario that runs alone keeps its tolerance and those of its steps', () => {
  const scenarios = { buy: { load, steps: steps('pay') }, browse: { load, steps: steps('list') } }
  const task = requireTaskSpec({ scenarios, tolerances: ['10%', 'buy: 30%', 'pay: 1s', 'list: 2s'] })
  expect(chosenScenario(task, 'buy', []).tolerances).toEqual(['30%', 'pay: 1s'])
  expect(chosenScenario(task, 'browse', []).tolerances).toEqual(['10%', 'list: 2s'])
})

test('a command has the tolerances of its task', () => {
  expect(taskCommand(requireTaskSpec({ load, request, tolerances: ['20% and 50ms'] }))).toContain(
    "--tolerance '20% and 50ms'",
  )
})
