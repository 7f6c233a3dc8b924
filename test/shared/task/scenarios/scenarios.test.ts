import { describe, expect, it } from 'vitest'
import { defaultTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { hasScenarios } from '../../../../src/shared/task/parts.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'

const plain = { ...defaultTaskSpec('http://127.0.0.1/products'), name: 'shop' }
const browse = { load: { rate: 200, duration: '5m' }, request: plain.request }
const buy = {
  load: { rate: 20, duration: '3m', startAfter: '1m' },
  request: { method: 'GET', url: 'http://127.0.0.1/login', headers: {} },
}

function taskWith(shared, scenarios) {
  return { ...plain, load: browse.load, ...shared, scenarios }
}

describe('workloadsIn', () => {
  it('returns a task without scenarios as its only workload', () => {
    expect(hasScenarios(plain)).toBe(false)
    expect(workloadsIn(plain)).toEqual([{ name: '', spec: plain }])
  })

  it('returns an ordinary task for each scenario, in order', () => {
    const spec = taskWith({ auth: { type: 'bearer', token: 'a' }, thresholds: ['errors<1%'] }, { browse, buy })
    expect(hasScenarios(spec)).toBe(true)
    expect(workloadsIn(spec)).toEqual([
      { name: 'browse', spec: { ...plain, name: 'shop: browse', ...browse, auth: { type: 'bearer', token: 'a' } } },
      { name: 'buy', spec: { ...plain, name: 'shop: buy', ...buy, auth: { type: 'bearer', token: 'a' } } },
    ])
  })

  it('uses the fields of a scenario in place of those of the task', () => {
    const steps = [{ name: 'login', request: buy.request }]
    const transport = { ...plain.transport, timeout: '1s' }
    const own = { steps, cookies: false, transport, auth: { type: 'bearer', token: 'b' }, abortOnFail: true }
    const [task] = workloadsIn(taskWith({ auth: { type: 'bearer', token: 'a' } }, { buy: { ...buy, ...own } }))
    expect(task.spec).toMatchObject(own)
  })

  it('adds checks, tags and values to those of the task, and replaces values of the same name', () => {
    const shared = {
      checks: ['status==200'],
      tags: { team: 'a', env: 'x' },
      vars: { a: '1', b: '2' },
      draw: { n: '1' },
    }
    const own = {
      checks: ['size<10kb'],
      tags: { env: 'y' },
      vars: { b: '3' },
      draw: { m: '2' },
      thresholds: ['p95<1s'],
    }
    const [task, other] = workloadsIn(taskWith(shared, { browse: { ...browse, ...own }, buy }))
    expect(task.spec).toMatchObject({
      checks: ['size<10kb', 'status==200'],
      tags: { team: 'a', env: 'y' },
      vars: { a: '1', b: '3' },
      draw: { n: '1', m: '2' },
      thresholds: ['p95<1s'],
    })
    expect(other.spec).toMatchObject({ ...shared, thresholds: [] })
  })

  it('executes another function of the script, with more values of __ENV', () => {
    const script = { file: 'shop.js', modules: { 'shop.js': '' }, env: { HOST: 'a', N: '1' }, setupData: '{}' }
    const parts = { browse: { load: browse.load }, buy: { load: buy.load, script: { exec: 'buy', env: { N: '2' } } } }
    const [first, second] = workloadsIn(taskWith({ script }, parts))
    expect(first.spec.script).toEqual({ ...script, scenario: 'browse', wholeThresholds: [] })
    expect(second.spec.script).toEqual({
      ...script,
      wholeThresholds: [],
      scenario: 'buy',
      exec: 'buy',
      env: { HOST: 'a', N: '2' },
    })
  })

  it('limits the length of names', () => {
    const [task] = workloadsIn({ ...taskWith({}, { browse }), name: 'x'.repeat(200) })
    expect(task.spec.name).toBe('x'.repeat(200))
  })
})
