import { expect, test } from 'vitest'
import { settingsOf, updateSettings } from '../../../src/renderer/src/editor/use-script.ts'
import { emptyForm } from '../../../src/renderer/src/editor/draft/task-form.ts'

test('edited options fill in what the user has not changed in the form', () => {
  const form = emptyForm()
  const before = settingsOf(form)
  form.load.rate = '70'
  const now = settingsOf({ ...before, tags: [{ name: 'team', value: 'shop' }], load: { ...before.load, rate: '500' } })
  updateSettings(form, before, now)
  expect(form.load.rate).toBe('70')
  expect(form.tags).toEqual([{ name: 'team', value: 'shop' }])
  expect(form.thresholds).toEqual(before.thresholds)

  form.tags[0]!.value = 'billing'
  expect(now.tags).toEqual([{ name: 'team', value: 'shop' }])
})
