import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

test('there is no pause between reading the version of a document and saving the document', async () => {
  let version = 'a3f1c7e9b2d4'
  const site = await startSite(({ asked, form, text }) => {
    if (asked === 'GET /') return { html: '<form method="post">' }
    if (asked === 'POST /') return { to: '/plan', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    if (asked === 'GET /plan') return { html: '<div id="plan">' }
    if (asked === 'GET /api/colours') return { json: ['red'] }
    if (asked === 'GET /api/plan') return { json: { rev: version, beds: 3 } }
    if (JSON.parse(text).rev !== version) return { status: 409 }
    version = version.slice(1) + version[0]
    return { json: { rev: version } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  await visitor.send('GET', `${site}/plan`)
  await visitor.send('GET', `${site}/api/plan`)
  await visitor.send('GET', `${site}/api/colours`)
  await visitor.send('PUT', `${site}/api/plan`, { json: { rev: version, name: visitor.type('name', 'Spring beds') } })

  const { spec } = await playAsBob(visitor)
  // In the recording, there is 1 s between requests, and 1 s more for each text that was typed. The visit ends with
  // the mean of its pauses between clicks, or 1 s.
  expect(spec.steps!.map(({ thinkTime }) => thinkTime)).toEqual([
    '1.5s-4.5s',
    '500ms-1.5s',
    '2s-6s',
    undefined,
    undefined,
    '500ms-1.5s',
  ])
})
