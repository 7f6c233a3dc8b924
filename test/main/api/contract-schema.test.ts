import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { inputSchemas, openApi, parseInput } from '../../../src/main/api/contract-schema.ts'
import { AppError } from '../../../src/shared/errors.ts'
import type { CommandName } from '../../../src/shared/contract/contract.ts'

describe('parseInput', () => {
  it('accepts input that matches the contract', () => {
    expect(parseInput('task.list', undefined)).toEqual({})
    expect(parseInput('task.get', { id: '01JABC' })).toEqual({ id: '01JABC' })
    expect(parseInput('task.setRate', { id: 'a', rate: '12k' })).toEqual({ id: 'a', rate: 12_000 })
    expect(parseInput('run.list', { limit: 5, before: 1.5 })).toEqual({ limit: 5, before: 1.5 })
    expect(parseInput('settings.set', { theme: 'dark' })).toEqual({ theme: 'dark' })
  })

  it('does not validate the task in task.create', () => {
    expect(parseInput('task.create', { spec: { anything: 1 } })).toEqual({ spec: { anything: 1 } })
  })

  it.each<[CommandName, unknown, string, string]>([
    ['task.get', {}, 'id', 'missing'],
    ['task.get', { id: '../x y' }, 'id', 'as `task list`'],
    ['task.get', { id: 'a', ide: 1 }, 'ide', 'Did you mean "id"?'],
    ['task.list', { x: 1 }, 'x', 'The input of task.list has no'],
    ['task.list', [], '', 'an object'],
    ['task.create', {}, 'spec', 'missing'],
    ['task.setRate', { id: 'a', rate: 0 }, 'rate', 'at least 1/h'],
    ['task.setRate', { id: 'a', rate: null }, 'rate', 'is not a valid rate'],
    ['run.list', { limit: 0 }, 'limit', 'at least 1.'],
    ['run.list', { limit: 1.5 }, 'limit', 'whole'],
    ['settings.set', { theme: 'drak' }, 'theme', 'Did you mean "dark"?'],
    [
      'settings.set',
      { cluster: { address: 'redis+sentinel://a/name?sentinel_password=x' } },
      'cluster.address',
      'STAMPEDE_REDIS_SENTINEL_PASSWORD',
    ],
    ['import.parse', { format: 'curl', text: 'x'.repeat(33_554_433) }, 'text', 'at most 33554432.'],
    ['import.parse', { format: 'wsdl', text: '' }, 'format', 'openapi'],
    ['task.get', JSON.parse('{"__proto__":{"id":"a"}}'), '__proto__', 'not allowed'],
  ])('refuses invalid input of %s', (command, input, path, words) => {
    const refusal = catchRefusal(() => parseInput(command, input))
    expect(refusal.code).toBe('bad-input')
    const problem = refusal.problems.find((one) => one.path === path)
    expect(`${problem?.message} ${problem?.hint}`).toContain(words)
  })

  it('reports an unknown command as not found, even if the name is a property of every object', () => {
    expect(catchRefusal(() => parseInput('constructor' as CommandName, {})).code).toBe('not-found')
  })

  it('throws only AppError', async () => {
    const commands = Object.keys(inputSchemas) as CommandName[]
    await fc.assert(
      fc.property(
        fc.constantFrom(...commands),
        fc.anything({
          withNullPrototype: true,
          withMap: true,
          withBigInt: true,
          key: fc.constantFrom('id', 'rate', 'spec', 'limit', 'text', 'theme', '__proto__'),
        }),
        (command, input) => {
          try {
            parseInput(command, input)
          } catch (error) {
            expect(error).toBeInstanceOf(AppError)
          }
        },
      ),
    )
  })
})

describe('OpenAPI document', () => {
  const document = JSON.parse(JSON.stringify(openApi()))

  it('contains every command, and defines the task only once', () => {
    expect(document.openapi).toBe('3.1.0')
    expect(Object.keys(document.paths)).toEqual(Object.keys(inputSchemas).map((command) => `/api/${command}`))
    const create = document.paths['/api/task.create'].post.requestBody.content['application/json'].schema
    expect(create).toMatchObject({
      properties: { spec: { $ref: '#/components/schemas/TaskSpec' } },
      required: ['spec'],
    })
    expect(document.components.schemas['TaskSpec'].properties.request.properties.url.type).toBe('string')
  })

  it('is plain JSON without missing references', () => {
    const text = JSON.stringify(document)
    expect(document).toEqual(openApi())
    for (const [, group = '', name = ''] of text.matchAll(/"#\/components\/(\w+)\/(\w+)"/g))
      expect(document.components[group][name]).toBeDefined()
  })
})

function catchRefusal(act: () => unknown): AppError {
  try {
    act()
  } catch (error) {
    if (error instanceof AppError) return error
    throw error
  }
  throw new Error('accepted')
}
