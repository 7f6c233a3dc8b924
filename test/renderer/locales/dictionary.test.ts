import { globSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { createTexts } from '../../../src/renderer/src/locales/use-text.ts'
import { dictionary } from '../../../src/renderer/src/locales/index.ts'

const entries = Object.entries(dictionary)
const placeholders = (text: string): string[] => [...new Set(text.match(/\{\w+\}/g))].sort()

test('has the same parameters in both languages of a text', () => {
  for (const [key, { en, 'zh-CN': zh }] of entries) expect(placeholders(zh), key).toEqual(placeholders(en))
})

test('has the text of every file, so that no key of one file replaces that of another', async () => {
  const index = new URL('../../../src/renderer/src/locales/index.ts', import.meta.url)
  const parts = [...readFileSync(index, 'utf8').matchAll(/^import \{ (\w+Text) \} from '(.+)'/gm)]
  const keys = []
  for (const [, name, file] of parts) keys.push(...Object.keys((await import(new URL(file, index).href))[name]))
  expect(keys.sort()).toEqual(Object.keys(dictionary).sort())
})

test('uses full-width punctuation in Chinese sentences', () => {
  const wrong = entries
    .filter(([, { 'zh-CN': zh }]) => /[\u4e00-\u9fff][,;:?!]|[\u4e00-\u9fff]\.(\s|$)/.test(zh))
    .map(([key]) => key)
  expect(wrong).toEqual([])
})

test('fills in every text in both languages', () => {
  const { global } = createTexts('en')
  for (const language of ['en', 'zh-CN'] as const) {
    global.locale.value = language
    for (const [key, texts] of entries) {
      const params = Object.fromEntries(
        placeholders(texts.en).map((name) => [name.slice(1, -1), name === '{n}' ? 2 : 'X']),
      )
      const spoken = global.t(key, params)
      expect(spoken, key).not.toContain('{')
      if (texts[language] !== '') expect(spoken, key).not.toBe(key)
    }
  }
})

test('no screen asks for a text without its parameters', () => {
  const sources = globSync('src/renderer/src/**/*.{ts,vue}').map((path) => readFileSync(path, 'utf8'))
  const bare = new Set(sources.join('').match(/(?<=\bt\(')[\w.-]+(?='\))/g))
  expect(bare.size).toBeGreaterThan(0)
  expect(entries.filter(([key, { en }]) => bare.has(key) && placeholders(en).length > 0)).toEqual([])
})
