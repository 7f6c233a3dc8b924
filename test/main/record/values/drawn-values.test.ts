import { expect, test } from 'vitest'
import { DrawnValues } from '../../../../src/main/record/values/drawn-values.ts'
import { written } from '../../../../src/main/record/traffic/text.ts'

test.each([
  ['Garden plan', 'Garden plan #'],
  ['Garden plan.md', 'Garden plan #.md'],
  ['Sales figures.ipynb', 'Sales figures #.ipynb'],
  ['backup.tar.gz', 'backup#.tar.gz'],
  ['drafts/', 'drafts#/'],
  ['.gitignore', '.gitignore#'],
  ['Release 2.1', 'Release 2.1 #'],
  ['Buy tulips.', 'Buy tulips. #'],
  ['shop.example.co.uk', 'shop.example#.co.uk'],
  ['ada@example.org', 'ada#@example.org'],
  ['Ada King <ada@example.org>', 'Ada King <ada#@example.org>'],
  ['Write to ada@example.org', 'Write to ada@example.org #'],
  ['See https://example.org/a.html', 'See https://example.org/a.html #'],
  ['https://example.org/a.html', undefined],
  ['example.org:8080', undefined],
  ['www.example.org/a?b=1', undefined],
])('the typed text %s is made unique as %s', (text, unique) => {
  const values = new DrawnValues()
  const drawn = values.addText(text, 'title', { recorded: '', live: '' })
  expect(drawn?.live.replace(/\d{10}/, '#')).toBe(unique)
  expect(drawn && written(values.templates.get('title')!).replace('{{digits 10}}', '#')).toBe(unique)
})

test.each([
  ['KtwpaMZRBnqoxvle', '{{string 16 a-zA-Z}}', /^[a-zA-Z]{16}$/],
  ['qzkwpxmvhbtrlcd', '{{string 15 a-z}}', /^[a-z]{15}$/],
  ['k3x9qa', '{{string 6 a-z0-9}}', /^[a-z\d]{6}$/],
  ['note_k3x9qa0z1b', 'note_{{digits 10}}', /^note_\d{10}$/],
  ['1767261600000', '17{{digits 11}}', /^17\d{11}$/],
])('the id %s is drawn as %s', (id, template, live) => {
  const values = new DrawnValues()
  expect(values.addRandom(id, 'id').live).toMatch(live)
  expect(written(values.templates.get('id')!)).toBe(template)
})
