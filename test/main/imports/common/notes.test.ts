import { expect, test } from 'vitest'
import { ImportNotes } from '../../../../src/main/imports/common/notes.ts'

test('elements that share a label are gaps with different names, and one element is one gap', () => {
  const [notes, first, second] = [new ImportNotes(), {}, {}]
  notes.skip({ what: 'Users / Check', element: first, step: 'a', scenario: 'Users' }, 'check')
  notes.skip({ what: 'Users / Check', element: second }, 'check')
  notes.skip({ what: 'Users / Check', element: first, step: 'b', scenario: 'Users' }, 'check')
  expect(notes.skipped.map(({ sentence: _, ...gap }) => gap)).toEqual([
    { what: 'Users / Check', gap: 'verdict', scenario: 'Users', steps: ['a', 'b'] },
    { what: 'Users / Check #2', gap: 'verdict' },
  ])
})

test('a warning with the same label does not hide a gap, and an importer can make a gap of any reason', () => {
  const notes = new ImportNotes()
  notes.skip('POST /orders', 'unsupported')
  notes.skip({ what: 'POST /orders', gap: 'write' }, 'unsupported')
  expect(notes.skipped.map(({ gap }) => gap)).toEqual([undefined, 'write'])
})

test('all gaps are named, however many and however long, while warnings are counted', () => {
  const notes = new ImportNotes()
  for (let i = 0; i < 300; i += 1) {
    notes.skip(`${'long '.repeat(50)}${i}`, 'check')
    notes.skip(`setting ${i}`, 'unsupported')
  }
  expect(new Set(notes.skipped.filter(({ gap }) => gap).map(({ what }) => what)).size).toBe(300)
  expect(notes.skipped.at(-1)?.what).toBe('+275')
})
