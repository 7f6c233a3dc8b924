import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

interface Row {
  user: string
  name: string
  revision: number
  note?: string
}

/**
 * A site that returns parts of its page inside JSON, and identifies rows by a condition such as `id` = 5. Its list
 * shows only the first `mostShown` rows.
 */
async function startTable(mostShown: number, saved: (id: number, name: string) => string) {
  const rows: Row[] = [
    { user: 'eve', name: 'Oak', revision: 3 },
    { user: 'eve', name: 'Elm', revision: 5 },
  ]
  const site = await startSite(({ asked, form, cookies }) => {
    const user = cookies['user'] ?? ''
    const shown = (text: string) => text.replaceAll('&', '&amp;').replaceAll('"', '&quot;')
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /login') return { to: '/', headers: { 'set-cookie': `user=${form.get('user')}; path=/` } }
    if (asked === 'POST /rows') {
      const name = form.get('name')!
      const id = rows.push({ user, name, revision: 7 + rows.length * 2 })
      return { json: { page: saved(id, shown(name)) } }
    }
    if (asked === 'GET /rows') {
      const lines = rows.slice(0, mostShown).map(({ name }, i) => {
        const where = new URLSearchParams({ where: `\`id\` = ${i + 1}` })
        return `<tr><td><a href="#" data-post="do=edit&amp;${where}">Edit</a></td><td>${shown(name)}</td></tr>`
      })
      return { json: { page: `<table>${lines.join('\n')}</table>` } }
    }
    const row = rows[Number(/^`id` = (\d+)$/.exec(form.get('where') ?? '')?.[1]) - 1]
    if (row === undefined || row.user !== user) return { status: 404 }
    if (asked === 'POST /edit')
      return {
        json: { page: `<form><input type="hidden" name="revision" value="${row.revision}"><input name="note"></form>` },
      }
    if (form.get('revision') !== String(row.revision)) return { status: 409 }
    row.note = form.get('note')!
    return { json: { page: '<p>Saved</p>' } }
  })
  return { site, rows }
}

async function visitTable(site: string) {
  const visitor = new Visitor()
  await visitor.send('GET', `${site}/`)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', `${site}/login`, { form: user })
  await visitor.send('GET', `${site}/`)
  await visitor.send('POST', `${site}/rows`, { form: { name: visitor.type('name', 'Willow & "ash"') } })
  await visitor.send('GET', `${site}/rows`)
  const where = '`id` = 3'
  const edit = await visitor.send('POST', `${site}/edit`, { form: { do: 'edit', where } })
  const revision = /name=\\"revision\\" value=\\"(\d+)/.exec(edit.text)![1]!
  await visitor.send('POST', `${site}/save`, { form: { where, revision, note: visitor.type('note', 'by the water') } })
  return visitor
}

const others = [undefined, 'cy']

test.each(others)('finds a number within a longer value, in a page in JSON (%s)', async (other) => {
  const { site, rows } = await startTable(100, () => '<p>Saved</p>')
  const { spec } = await playAsBob(await visitTable(site), other)
  expect(rows.slice(2).map(({ user, note }) => [user, note?.slice(0, 12)])).toEqual(
    ['ada', other ?? 'ada', 'bob'].map((name) => [name, 'by the water']),
  )
  expect(Object.values(spec.steps![4]!.extract!)).toEqual([
    'body "id%60\\\\+%3D\\\\+([\\\\w-]+)" before "{{draw.name}}"',
  ])
})

test.each(others)('takes a new id from the response to the save request, not from a list (%s)', async (other) => {
  const { site, rows } = await startTable(4, (id, name) => `<p>Saved with the id ${id}</p><p>${name}</p>`)
  await playAsBob(await visitTable(site), other)
  expect(rows.slice(2).map(({ note }) => note?.slice(0, 12))).toEqual(Array(3).fill('by the water'))
})
