import { expect, test } from 'vitest'
import { playAsBob } from '../../support/played-visit.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

/** A wiki whose URLs contain the page names as converted by `addressOf`. */
async function startWiki(addressOf: (name: string) => string, pages: Map<string, string>) {
  return startSite(({ asked, form, query }) => {
    const id = query.get('id') ?? ''
    if (asked === 'GET /') return { html: '<a href="/wiki?id=start">Start</a><form action="/find">' }
    if (asked === 'GET /api/suggestions') return { json: [query.get('q'), []] }
    if (asked === 'GET /find') {
      const found = addressOf(query.get('q')!)
      const link = pages.has(found) ? `/wiki?id=${found}` : `/wiki?id=${found}&amp;do=edit`
      return { html: `<a href="/wiki?id=start">Start</a><p>Page: <a href="${link}">${found}</a>` }
    }
    if (asked === 'GET /wiki' && query.get('do') === 'edit')
      return { html: `<form method="post"><textarea name="text">${pages.get(id) ?? ''}</textarea>` }
    if (asked === 'GET /wiki') return pages.has(id) ? { html: pages.get(id)! } : { status: 404 }
    pages.set(id, form.get('text')!)
    return { to: `/wiki?id=${id}` }
  })
}

const words = (name: string) => name.toLowerCase().split(' ')

test.each([
  ['all words', (name: string) => words(name).join('_')],
  [
    'the long words',
    (name: string) =>
      words(name)
        .filter((word) => word.length > 3)
        .join('_'),
  ],
  ['capital letters', (name: string) => name.replaceAll(' ', '_')],
])('creates a new page each time if its name was searched for; address with %s', async (_, addressOf) => {
  const pages = new Map<string, string>()
  const site = await startWiki(addressOf, pages)
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const q = visitor.type('q', 'Heather on the north slope')
  await visitor.send('GET', `${site}/api/suggestions?${new URLSearchParams({ q })}`)
  // The browser reports the text once more when the user leaves the field.
  visitor.type('q', q)
  await visitor.send('GET', `${site}/find?${new URLSearchParams({ q })}`)
  const page = `${site}/wiki?id=${addressOf(q)}`
  await visitor.send('GET', `${page}&do=edit`)
  await visitor.send('POST', `${page}&do=edit`, { form: { text: visitor.type('text', 'Twelve plots') } })
  await visitor.send('GET', page)

  await playAsBob(visitor)
  expect([...pages.keys()].map((id) => id.replace(/\d{10}$/, '#'))).toEqual([
    addressOf(q),
    `${addressOf(q)}_#`,
    `${addressOf(q)}_#`,
  ])
})

test('searches for the same page if it exists', async () => {
  const pages = new Map([['north_slope', 'Heather']])
  const site = await startWiki((name) => words(name).join('_'), pages)
  const visitor = new Visitor()
  await visitor.send('GET', site)
  await visitor.send('GET', `${site}/find?q=${visitor.type('q', 'North slope').replace(' ', '+')}`)
  await visitor.send('GET', `${site}/wiki?id=north_slope`)
  await visitor.send('GET', `${site}/wiki?id=north_slope&do=edit`)
  const text = visitor.type('text', 'Heather and moss')
  await visitor.send('POST', `${site}/wiki?id=north_slope&do=edit`, { form: { text } })

  await playAsBob(visitor)
  expect([...pages.keys()]).toEqual(['north_slope'])
})
