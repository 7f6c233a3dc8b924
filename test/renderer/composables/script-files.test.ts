import { expect, test } from 'vitest'
import { scriptOf } from '../../../src/renderer/src/composables/use-open-files.ts'
import { isScriptName } from '../../../src/shared/imports/k6-script.ts'

test('of several files, the script is the one that no other imports', () => {
  const files = [
    { name: 'cart.js', text: 'export const add = 1' },
    { name: 'shop.ts', text: "import { add } from './lib/cart.js'" },
    { name: 'users.csv', base64: 'YQ==' },
  ]
  expect(scriptOf(files, ({ name }) => isScriptName(name))).toEqual({
    file: 'shop.ts',
    modules: { 'cart.js': 'export const add = 1', 'shop.ts': "import { add } from './lib/cart.js'" },
    files: { 'users.csv': 'YQ==' },
  })
})
