import { EditorState, type ChangeSpec } from '@codemirror/state'
import { expect, test } from 'vitest'
import { withChanges } from '../../../../src/renderer/src/editor/code/code-view.ts'

test.each<[string, ChangeSpec, string]>([
  ['a\r\nb\r\n', { from: 3, insert: '\nc' }, 'a\r\nb\r\nc\r\n'],
  ['a\nb\n', { from: 3, insert: '\r\nc' }, 'a\nb\nc\n'],
  ['a\r\nb', { from: 1, to: 2 }, 'ab'],
  [
    'a\r\nb\nc\rd',
    [
      { from: 2, to: 3, insert: 'B' },
      { from: 7, insert: '!' },
    ],
    'a\r\nB\nc\rd!',
  ],
])('an edit keeps the line ends of %j', (doc, change, expected) => {
  expect(withChanges(doc, EditorState.create({ doc }).changes(change))).toBe(expected)
})
