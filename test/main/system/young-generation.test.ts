import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { expect, test } from 'vitest'

const SOURCE = new URL('../../../src/main/system/young-generation.ts', import.meta.url)

test('the young generation takes 6 MB without a collection once it has grown, and V8 still accepts cached code', () => {
  // The types are removed here, because Node's converter would fill the young generation of the other process.
  const code = stripTypeScriptTypes(readFileSync(SOURCE, 'utf8'))
  const program = `${code}
    const { cachedDataVersionTag, GCProfiler } = process.getBuiltinModule('node:v8')
    const [tag, profiler] = [cachedDataVersionTag(), new GCProfiler()]
    growYoungGeneration()
    profiler.start()
    Array.from({ length: 60 }, () => new Array(12_000).fill(0.5))
    console.log(JSON.stringify([profiler.stop().statistics.length, cachedDataVersionTag() === tag]))`
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' })
  expect(JSON.parse(printed)).toEqual([0, true])
})
