import * as fc from 'fast-check'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { Alias, parseDocument, Parser } from 'yaml'
import { recordingsWith } from '../../src/main/app/recordings.ts'
import { postmanDocument } from '../../src/main/imports/collections/postman-yaml/documents.ts'
import { importText } from '../../src/main/imports/import-text.ts'
import { importEnvironment } from '../../src/main/imports/postman/import-environment.ts'
import { looksLikeTask } from '../../src/main/project/find-files.ts'
import { parseSearch } from '../../src/shared/capacity/search-file.ts'
import { textOfError } from '../../src/shared/error-text.ts'
import { AppError } from '../../src/shared/errors.ts'
import { textOfFile } from '../../src/shared/imports/file-text.ts'
import { isForeignPlan } from '../../src/shared/imports/foreign-plan.ts'
import { MAX_TASK_TEXT, TASK_LIMITS, tooLarge } from '../../src/shared/input-limits.ts'
import { parseJson, topOfJson } from '../../src/shared/json-text.ts'
import { isDeeperThan } from '../../src/shared/plain-input.ts'
import { parseRunBundle } from '../../src/shared/result-files/run-bundle.ts'
import { parseSummary } from '../../src/shared/result-files/summary-schema.ts'
import { readYaml } from '../../src/shared/task-text/read-yaml.ts'
import { parseYaml } from '../../src/shared/task-text/yaml-document.ts'
import { objectOf } from '../../src/shared/task/data/data-text.ts'

afterEach(() => void vi.restoreAllMocks())

const times = (n: number, line: (i: number) => string): string => Array.from({ length: n }, (_, i) => line(i)).join('')
const BRACKETS = `${'['.repeat(20_000)}${']'.repeat(20_000)}`
const JSON_TEXT = `{"log":${BRACKETS}}`
const YAML_TEXT = `log: ${BRACKETS}`
const imported = (text: string): Promise<unknown> => importText({ format: 'auto', text })

/** What a reader gives or throws, and how much it has handed to the parsers of JSON and YAML. */
async function watched(read: () => unknown): Promise<{ outcome: unknown; characters: number; tokens: number }> {
  const [json, yaml] = [vi.spyOn(JSON, 'parse'), vi.spyOn(Parser.prototype, 'next')]
  const outcome: unknown = await Promise.try(read).catch((error: Error) => error.message)
  const characters = Math.max(0, ...json.mock.calls.map(([text]) => (text.includes('[[[[') ? text.length : 0)))
  return { outcome, characters, tokens: yaml.mock.calls.length }
}

describe('depth is refused before the rest is parsed', () => {
  test.each<[string, number, () => unknown]>([
    ['a task in JSON', 64, () => readYaml(JSON_TEXT, 'task.json')],
    ['a task in YAML', 64, () => readYaml(YAML_TEXT, 'task.yaml')],
    ['a task with dashes', 64, () => readYaml('- '.repeat(20_000), 'task.yaml')],
    ['an import in JSON', 200, () => imported(JSON_TEXT)],
    ['an import in YAML', 200, () => imported(YAML_TEXT)],
    ['a file of a Postman folder', 200, () => postmanDocument(YAML_TEXT)],
    ['a Postman environment', 200, () => importEnvironment(`{"values":${BRACKETS}}`, [])],
    ['a file that is read in pieces', 200, () => textOfFile(new Blob([JSON_TEXT]), 'visit.har')],
    ['a recording', 200, () => recordingsWith(undefined).read(JSON_TEXT, {} as never)],
    ['a result', 200, () => parseSummary(JSON_TEXT, 'result.json')],
    ['an exported run', 200, () => parseRunBundle(JSON_TEXT)],
    ['a capacity search', 200, () => parseSearch(JSON_TEXT, 'search.json')],
  ])('%s, at %i levels', async (_, most, read) => {
    const { outcome, characters, tokens } = await watched(read)
    expect(outcome).toContain(`nested more than ${most} levels deep`)
    expect(characters).toBe(0)
    expect(tokens).toBeLessThan(3 * most)
  })

  test('a row of a data file, and the kind of a file', async () => {
    const read = (): unknown => [objectOf(JSON_TEXT), isForeignPlan(JSON_TEXT), looksLikeTask('a.json', JSON_TEXT)]
    expect(await watched(read)).toEqual({ outcome: [null, true, false], characters: 0, tokens: 0 })
  })
})

describe('size is refused before the rest is parsed', () => {
  test('lists in YAML', async () => {
    const read = (lists: number) => () =>
      parseYaml('- []\n'.repeat(lists), { depth: 9, collections: 100 }).document.errors
    expect((await watched(read(99))).outcome).toEqual([])
    vi.restoreAllMocks()
    const { outcome, tokens } = await watched(read(10_000))
    expect(outcome).toBe('The input has more than 100 objects and lists.')
    expect(tokens).toBeLessThan(600)
  })

  test.each([
    ['50,000 objects and lists', () => `{"steps":[${'{},'.repeat(50_000)}{}]}`],
    ['64 MiB of text', () => 'a'.repeat(MAX_TASK_TEXT + 1)],
  ])('a task with more than %s', async (limit, text) => {
    const outcome = `The input has more than ${limit}.`
    expect(await watched(() => readYaml(text(), 'task.json'))).toEqual({ outcome, characters: 0, tokens: 0 })
  })

  test('a problem of the whole input is printed without a place', () => {
    const error = new AppError('bad-input', 'Nothing was sent.', { problems: [tooLarge(TASK_LIMITS)] })
    expect(textOfError(error)).toMatch(/^Nothing was sent\.\n {2}The input has more/)
  })
})

describe('JSON', () => {
  const text = fc.string({ unit: fc.constantFrom(...'[]{}"\\\'#a') })
  const value = fc.letrec((tie) => ({
    any: fc.oneof({ maxDepth: 4 }, text, fc.array(tie('any'), { maxLength: 3 }), tie('object')),
    object: fc.dictionary(text, tie('any'), { maxKeys: 3 }),
  })).object

  test('brackets and quotes in texts do not count', async () => {
    await fc.assert(
      fc.property(value, (object) => {
        const json = JSON.stringify(object)
        const read = expect(() => parseJson(json, { depth: 3, collections: Infinity }))
        if (isDeeperThan(object, 3)) read.toThrow('more than 3 levels')
        else read.not.toThrow()
        const top = Object.entries(object).map(([name, part]) => [name, typeof part === 'string' ? part : 0])
        expect(topOfJson(json)).toEqual(Object.fromEntries(top))
      }),
    )
  })

  test('nor do those in the texts and comments of YAML that looks like it', async () => {
    const open = '['.repeat(100)
    expect(await readYaml(`{ a: '${open}' }`, 'task.yaml')).toEqual({ a: open })
    expect(await readYaml(`{ a: 1 } # ${open}`, 'task.yaml')).toEqual({ a: 1 })
  })
})

describe('YAML below the limits', () => {
  test('a key is not compared with all earlier ones', async () => {
    const text = `${times(1000, (i) => `k${i}: v\n`)}k7: w\n`
    const some = vi.spyOn(Array.prototype, 'some')
    const { errors } = parseYaml(text, TASK_LIMITS).document
    const compared = (some.mock.contexts as unknown[][]).slice().filter(({ length }) => length > 100).length
    some.mockRestore()
    expect(compared).toBe(0)
    expect(errors).toMatchObject([{ code: 'DUPLICATE_KEY' }])
    await expect(readYaml(text, 'task.yaml')).rejects.toMatchObject({ problems: [{ path: 'line 1001' }] })
  })

  test('an alias does not search the document', async () => {
    const text = times(50, (i) => `a${i}: &same [${i}]\nb${i}: &b${i} { in: *same }\nc${i}: { <<: *b${i} }\n`)
    const expected: unknown = parseDocument(text, { merge: true }).toJS()
    const resolve = vi.spyOn(Alias.prototype, 'resolve')
    expect(await readYaml(text, 'task.yaml')).toEqual(expected)
    expect(new Set(resolve.mock.calls.map(([, context]) => context?.aliasResolveCache?.length))).toEqual(new Set([1]))
  })
})
