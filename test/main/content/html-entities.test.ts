import type * as Module from 'node:module'
import { beforeEach, expect, it, vi } from 'vitest'
import { JsonReader } from '../../../src/main/engine/json/json-reader.ts'

const loaded = vi.hoisted((): string[] => [])

vi.mock('node:module', async (original) => {
  const real = await original<typeof Module>()
  const createRequire = (from: string) => (name: string) => {
    loaded.push(name)
    return real.createRequire(from)(name) as unknown
  }
  return { ...real, createRequire }
})

beforeEach(() => {
  vi.resetModules()
  loaded.length = 0
})

const tables = (): string[] => loaded.splice(0).filter((name) => name.startsWith('entities'))
const PAGE = '<meta name="m" content="a&amp;b"><input name="i" value="a&amp;b">Tom &amp; Jo id=7'

it.each<[string, string, string[]]>([
  ['input i', 'a&b', ['entities/decode']],
  ['meta m', 'a&b', ['entities/decode']],
  ['body "(a&amp;b)" decoded', 'a&b', ['entities/decode']],
  ['body "id=(\\d)" after "Tom & Jo"', '7', ['entities']],
  ['body "id=(\\d)"', '7', []],
])('%s loads the tables that it needs before the first response', async (expression, value, needed) => {
  const { compileExtractors } = await import('../../../src/main/engine/iteration/extraction/extractor.ts')
  const [extractor] = compileExtractors({ it: expression }, 'extract', new JsonReader())
  const before = tables()
  const exchange = { status: 200, head: null, body: Buffer.from(PAGE), bytesReceived: 0, responseTimeMs: 1 }
  expect(extractor!.find(exchange, null, 1)).toBe(value)
  expect({ before, during: tables() }).toEqual({ before: needed, during: [] })
})

it('a task that loads the files of pages has the tables before its first page', async () => {
  const { PageLoader } = await import('../../../src/main/engine/iteration/page-loader.ts')
  expect(tables()).toEqual([])
  expect(new PageLoader({} as never)).toBeDefined()
  expect(tables()).toEqual(['entities/decode'])
})
