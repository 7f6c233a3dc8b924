import { expect, test } from 'vitest'
import {
  changeOf,
  formOf,
  withoutSecrets,
  withSecrets,
} from '../../../src/renderer/src/environments/environment-form.ts'

test('a draft that has lost a typed secret keeps the value that was stored under its name', () => {
  const stored = formOf({ name: 'staging', secrets: ['KEY'] }, { KEY: 'stored-id' })
  const undone = { ...stored, secrets: [{ name: 'KEY', value: 's3cr3t' }] }
  expect(changeOf(withSecrets(withoutSecrets(undone, stored), stored)).secretIds).toEqual({ KEY: 'stored-id' })
})
