import { expect, test } from 'vitest'
import { isMadeOfWords } from '../../../../src/main/record/traffic/words.ts'

test('the names that programmers choose are made of words', () => {
  const names = `dashboard settings drafts strings general default dark-mode sidebarWidth exportPDF IN_PROGRESS en-US
    zh-Hans-CN pt_BR oauth2 step2 html-editor us-east-1 report-2026 my-first-post lightweight playlists workflows
    userPreferences Einstellungen shezhi thumbnail analytics checkbox s3bucket oauth2client`.split(/\s+/)
  expect(names.filter((name) => !isMadeOfWords(name))).toEqual([])
})

test('random ids are not', () => {
  const ids = ['KtwpaMZRBnqoxvle', '0tnvr5eifw', 'qzkwpxmvhb', 'note-1767261600000', 'AbCdEfGhIj', '83749201']
  expect(ids.filter(isMadeOfWords)).toEqual([])
})
