import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

test('credentials in the URL, ids that the page generates, and texts in XML', async () => {
  const calendars: { user: string; id: string; text: string }[] = []
  const site = await startSite(({ asked, headers, text }) => {
    if (asked === 'GET /') return { html: '<input><input type="password">' }
    const [user, password] = atob(headers['authorization']?.replace('Basic ', '') ?? '').split(':')
    if (password !== `${user}-secret`) return { status: 401 }
    const [, method, owner, id = ''] = /^(\w+) \/(\w+)\/([\w-]+)\.ics$/.exec(asked) ?? []
    const known = calendars.find((one) => one.id === id)
    if (owner !== user || (method === 'PUT') === (known !== undefined)) return { status: 409 }
    if (known === undefined) calendars.push({ user: owner!, id, text })
    else known.text = text
    return { status: 201, html: `<href>/${owner}/${id}.ics</href>` }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  visitor.type('', 'ada')
  visitor.type('', 'ada-secret', 'password')
  const id = 'e581390a-7e00-8aee-8476-69535ed629d4'
  const send = async (method: string, name: string) => {
    const headers = { 'content-type': 'text/xml', authorization: `Basic ${btoa('ada:ada-secret')}` }
    const shown = visitor.type('', name).replaceAll('&', '&amp;').replaceAll('"', '&quot;')
    await visitor.send(method, `${site}/ada/${id}.ics`, { headers, body: `<name id="${id}">${shown}</name>` })
    // A browser records the credentials in the URL, and no Authorization header.
    const { request } = visitor.entries.at(-1) as { request: { url: string; headers: { name: string }[] } }
    request.url = request.url.replace('//', '//ada:ada-secret@')
    request.headers = request.headers.filter((header) => header.name !== 'authorization')
  }
  await send('PUT', 'Fishing "club" & friends')
  await send('PATCH', 'Fishing by the river')

  const { spec } = await playAsBob(visitor)
  expect(JSON.stringify(spec)).not.toContain('ada-secret')
  expect(calendars.map(({ user }) => user)).toEqual(['ada', 'ada', 'bob'])
  expect(new Set(calendars.map((one) => one.id)).size).toBe(3)
  for (const one of calendars) expect(one.text).toContain(`id="${one.id}"`)
  expect(calendars.at(-1)!.text).toMatch(/Fishing by the river \d{10}</)
})
