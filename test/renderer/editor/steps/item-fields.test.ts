import { expect, test } from 'vitest'
import {
  addField,
  extractFields,
  extractText,
  usedName,
} from '../../../../src/renderer/src/editor/steps/extract-form.ts'

test('new fields of a regular expression take its groups in turn, and stay below their match', () => {
  const rows = [
    { name: 'items', ...extractFields('body "(a)(b)" all') },
    { name: 'code', ...extractFields('status') },
  ]
  addField(rows, rows[0]!)
  addField(rows, rows[0]!)
  expect(rows.slice(1).map((row) => `${usedName(row, rows)}: ${extractText(row)}`)).toEqual([
    'items.0.field1: group 1',
    'items.0.field2: group 2',
    'code: status',
  ])
})
