import { expect, test } from 'vitest'
import { comboOf } from '../../../src/renderer/src/composables/use-keys.ts'

const press = (key: string, modifiers: Partial<Record<'ctrlKey' | 'metaKey' | 'shiftKey' | 'altKey', boolean>> = {}) =>
  comboOf({ key, ctrlKey: false, metaKey: false, shiftKey: false, altKey: false, ...modifiers })

test('treats Ctrl and ⌘ as the same key, and ignores the case of letters', () => {
  expect(press('Enter', { ctrlKey: true })).toBe('mod+Enter')
  expect(press('Enter', { metaKey: true, shiftKey: true })).toBe('mod+shift+Enter')
  expect(press('N', { ctrlKey: true })).toBe('mod+n')
})

test('recognises a question mark on any keyboard layout', () => {
  expect(press('?', { shiftKey: true })).toBe('?')
})

test.each([
  ['Russian', 'л', 'KeyK', false, 'mod+k'],
  ['Russian', 'ю', 'Period', false, 'mod+.'],
  ['German', ':', 'Period', true, 'mod+shift+.'],
  ['French', '.', 'Comma', true, 'mod+.'],
  ['French', '"', 'Digit3', false, 'mod+3'],
  ['Dvorak', 'V', 'Period', true, 'mod+shift+v'],
  ['Czech', '+', 'Digit1', false, 'mod++'],
])('%s keyboard: Ctrl with %s (%s, Shift: %s) is %s', (_, key, code, shiftKey, combination) => {
  expect(comboOf({ key, code, shiftKey, ctrlKey: true, metaKey: false, altKey: false })).toBe(combination)
})
