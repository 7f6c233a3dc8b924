import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { editedTree } from '../../renderer/editor/tree/edited-tree.ts'
import { openProject } from '../../support/project-folder.ts'

const COMMENTS = readFileSync(new URL('comments.yaml', import.meta.url), 'utf8')

async function opened(text: string | Buffer) {
  const project = await openProject({ 'a.yaml': text, 'body.txt': 'hello' })
  const { id, spec: first } = await project.get('a.yaml')
  const editor = editedTree(first)
  const save = async (spec = editor.saved()): Promise<string> => {
    await project.api['task.update']({ id, spec })
    return project.read('a.yaml')
  }
  return { ...editor, project, first, save }
}

test('Undo and Redo restore every text of a file', async () => {
  const { at, first, save, saved, form } = await opened(COMMENTS)
  const states: [TaskSpec, string][] = [[first, COMMENTS]]
  for (const edit of [
    () => form.steps[1]!.request.headers.push({ name: 'Authorization', value: 'Bearer typed-token' }),
    () => at('list').remove()!(),
    () => at('item').addScenario()!(),
    () => at('item').addScenario()!(),
    () => at('scenario 3').move('up')!(),
    () => at('scenario 1').remove()!(),
  ]) {
    edit()
    states.push([saved(), await save()])
  }
  expect(new Set(states.map(([, text]) => text)).size).toBe(states.length)
  for (const [spec, text] of [...states.toReversed(), ...states]) expect(await save(spec)).toBe(text)
})

test('a removed step comes back with its body file and the secrets that were written in it', async () => {
  const more = '\n      bodyFile: body.txt\n    auth: { type: bearer, token: written-token }'
  const text = COMMENTS.replace('headers: *h', `headers: { X-Api-Key: written-key }${more}`)
  const { at, first, save } = await opened(text)
  at('cart').remove()!()
  expect(await save()).not.toContain('written')
  expect(await save(first)).toBe(text)
})

test('neither removing a step nor bringing it back overwrites its body file', async () => {
  const text = COMMENTS.replace('# item url', '\n      bodyFile: body.txt').replace('# cart url', '\n      body: other')
  const { at, first, save, project } = await opened(text)
  at('item').remove()!()
  await save()
  expect(project.read('body.txt')).toBe('hello')
  project.write('body.txt', 'theirs')
  await save(first)
  expect(project.read('body.txt')).toBe('theirs')
})

test('a step that is cut, and pasted after other edits, keeps its comments', async () => {
  const { at, save } = await opened(COMMENTS)
  at('cart').cut()!()
  await save()
  at('list').addScenario()!()
  await save()
  at('scenario 2').paste()!()
  expect(await save()).toMatch(/scenario 2:.*# third: the cart\n +- name: cart.*# cart url\n +headers: \*h/s)
})

test('Undo restores the encoding', async () => {
  const bytes = Buffer.from(`\ufeff# Größe der Bestellung\n${COMMENTS}`, 'utf16le')
  const { first, save, project } = await opened(bytes)
  await save({ ...first, name: '가게' })
  await save(first)
  expect(readFileSync(join(project.root, 'a.yaml'))).toEqual(bytes)
})

test('an earlier text never replaces what another program has written', async () => {
  const { first, save, project } = await opened(COMMENTS)
  project.write('a.yaml', `${await save({ ...first, name: 'second' })}# theirs\n`)
  await save({ ...first, name: 'third' })
  expect(await save(first)).toBe(`${COMMENTS}# theirs\n`)
})
