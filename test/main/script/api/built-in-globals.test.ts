import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { builtInGlobals } from '../../../../src/main/script/api/global-names.ts'

test('a user can read the globals of Node, and replace them for itself', () => {
  const descriptors = builtInGlobals(['fetch'])
  const [one, other] = [Object.create(null, descriptors), Object.create(null, descriptors)]
  one.URL = 'mine'
  expect([one.URL, other.URL, one.Array, 'fetch' in one]).toEqual(['mine', URL, Array, false])
})

test('listing the globals does not load the HTTP client of Node', () => {
  const module = new URL('../../../../src/main/script/api/global-names.ts', import.meta.url)
  const code = `(await import('${module.href}')).builtInGlobals([]); console.log(process.moduleLoadList.join())`
  const loaded = execFileSync(process.execPath, ['--input-type=module', '-e', code], { encoding: 'utf8' })
  expect([loaded.includes('NativeModule vm'), loaded.includes('undici')]).toEqual([true, false])
})
